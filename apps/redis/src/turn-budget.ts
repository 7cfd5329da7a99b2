import { scriptRepliesPerTurnBytes, scriptsPerTurnMs } from './limits.js';
import type { ResolvedPorts } from './ports.js';
import { BusyError } from './resp/errors.js';

/**
 * Keeps costly work, such as scripts, patterns and commands on collections, from blocking the event loop. The time runs from the first
 * such work in a turn of the loop, so everything that the gateway does after it counts too.
 */
export class TurnBudget {
  readonly #ports: Pick<ResolvedPorts, 'clock' | 'nextTurn'>;
  #beganAtMs: number | undefined;
  #replyBytes = 0;

  constructor(ports: Pick<ResolvedPorts, 'clock' | 'nextTurn'>) {
    this.#ports = ports;
  }

  /**
   * Must be called before each piece of costly work.
   *
   * @throws BusyError if this turn of the event loop has used up its budget
   */
  check(): void {
    const nowMs = this.#ports.clock.monotonicMs();
    if (this.#beganAtMs === undefined) {
      this.#beganAtMs = nowMs;
      this.#replyBytes = 0;
      this.#ports.nextTurn(() => (this.#beganAtMs = undefined));
    }
    if (nowMs - this.#beganAtMs > scriptsPerTurnMs || this.#replyBytes > scriptRepliesPerTurnBytes)
      throw new BusyError();
  }

  /** Counts the reply of costly work. No connection accounts for its memory until the whole transaction is done. */
  countReply(bytes: number): void {
    this.#replyBytes += bytes;
  }
}
