/** One run of one program on one machine. A restart makes another one. */
export interface SimulatedProcess {
  readonly name: string;
  /** Turns false when the process ends. No timer, message or file operation calls back into it afterwards. */
  isAlive: boolean;
  /** The process does not run before this virtual time, as after SIGSTOP or in a VM or GC pause. */
  pausedUntilMs: number;
}

export function createSimulatedProcess(name: string): SimulatedProcess {
  return { name, isAlive: true, pausedUntilMs: 0 };
}
