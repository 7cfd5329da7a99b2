import type { SimulatedCpu } from './simulated-cpu.js';

/** One run of one program on one machine. A restart makes another one. */
export interface SimulatedProcess {
  readonly name: string;
  /** Turns false when the process ends. No timer, message or file operation calls back into it afterwards. */
  isAlive: boolean;
  /** The process does not run before this virtual time, as after SIGSTOP or in a VM or GC pause. */
  pausedUntilMs: number;
  /** Without a CPU, the work of the process takes no time. */
  readonly cpu: SimulatedCpu | undefined;
}

export function createSimulatedProcess(name: string, cpu?: SimulatedCpu): SimulatedProcess {
  return { name, isAlive: true, pausedUntilMs: 0, cpu };
}
