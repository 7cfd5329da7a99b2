/** Logs who has asked for something that is hard to undo, or that copies all data. No line names a key or a prefix, which may be secret. */
import type { BasePorts } from '../base-ports.js';
import { loggedDeletesMin } from '../limits.js';
import { userNameOf } from './identify.js';
import type { Principal } from './principal.js';

const minuteMs = 60_000;

interface Sender {
  /** The times of the latest deletes, at most `loggedDeletesMin`, in rising order. */
  readonly deletesAtMs: number[];
  loggedAtMs: number;
}

export class AuditLog {
  readonly #ports: Pick<BasePorts, 'clock' | 'logger'>;
  /** The senders of recent deletes, by the user's name. A caller who is no user goes by its address. */
  readonly #senders = new Map<string | undefined, Sender>();
  #prunedAtMs = -Infinity;

  constructor(ports: Pick<BasePorts, 'clock' | 'logger'>) {
    this.#ports = ports;
  }

  record(principal: Principal, facts: object, message: string): void {
    const user = userNameOf(principal.identity());
    this.#ports.logger.info({ user, from: principal.address, ...facts }, message);
  }

  countDeletes(principal: Principal, deletes: number): void {
    const nowMs = this.#ports.clock.monotonicMs();
    if (nowMs - this.#prunedAtMs >= minuteMs) this.#prune(nowMs);
    const name = userNameOf(principal.identity()) ?? principal.address;
    const sender = this.#senders.get(name) ?? { deletesAtMs: [], loggedAtMs: -Infinity };
    this.#senders.set(name, sender);
    const { deletesAtMs } = sender;
    for (let count = 0; count < deletes; count += 1)
      if (deletesAtMs.push(nowMs) > loggedDeletesMin) deletesAtMs.shift();
    const areMany = deletesAtMs.length === loggedDeletesMin && nowMs - deletesAtMs[0]! < minuteMs;
    if (!areMany || nowMs - sender.loggedAtMs < minuteMs) return;
    sender.loggedAtMs = nowMs;
    this.record(principal, {}, `a client has sent ${loggedDeletesMin} deletes within a minute`);
  }

  #prune(nowMs: number): void {
    this.#prunedAtMs = nowMs;
    for (const [name, { deletesAtMs }] of this.#senders)
      if (nowMs - deletesAtMs.at(-1)! >= minuteMs) this.#senders.delete(name);
  }
}
