/** One run of one program on one machine. A restart makes another one. */
export interface SimulatedProcess {
  readonly name: string;
  /** Turns false when the process ends. No timer, message or file operation calls back into it afterwards. */
  isAlive: boolean;
  /** The process does not run before this virtual time, as after SIGSTOP or in a VM or GC pause. */
  pausedUntilMs: number;
  /** Without a CPU, the work of the process takes no time. */
  readonly cpu: Cpu | undefined;
}

/** The one thread of a process whose work takes virtual time. */
export interface Cpu {
  /** An event runs at one instant of the world. The clock of its process, and the messages that it sends, are later by this time. */
  readonly aheadMs: number;
  spend(costMs: number): void;
  /** Takes over an event that is due, and runs it in its turn. */
  enqueue(event: ScheduledEvent): void;
}

/** Something that will happen at a moment of virtual time. */
export interface ScheduledEvent {
  readonly atMs: number;
  /** Breaks ties: among events at the same time, the one that was scheduled first runs first. */
  readonly order: number;
  /**
   * The process that owns the event. The event is dropped if it has ended, and delayed while it is paused.
   */
  readonly process: SimulatedProcess | undefined;
  /** The kind of event, which goes into the trace's hash. */
  readonly label: number;
  /** The callback is cleared when the event is cancelled or has run. */
  callback: (() => void) | undefined;
}

export function createSimulatedProcess(name: string, cpu?: Cpu): SimulatedProcess {
  return { name, isAlive: true, pausedUntilMs: 0, cpu };
}
