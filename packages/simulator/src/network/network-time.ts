import type { SimulatedProcess } from '../world/simulated-process.js';
import type { Trace } from '../world/trace.js';

/** The time source of a network: either a simulation's virtual time, or real time. */
export interface NetworkTime {
  readonly nowMs: number;
  readonly trace: Trace;
  after(
    delayMs: number,
    of: { readonly process?: SimulatedProcess | undefined; readonly label: number },
    callback: () => void,
  ): () => void;
  /** Schedules a callback that will never be cancelled. */
  post(
    delayMs: number,
    of: { readonly process?: SimulatedProcess | undefined; readonly label: number },
    callback: () => void,
  ): void;
}
