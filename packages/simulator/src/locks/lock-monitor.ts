/** Judges the grants of the contended lock, the transactions that it guards, and the holders that a watch of it shows. */
import type { Lock, LockState } from '@kv/client';

import type { SimulatedCluster } from '../machines/simulated-cluster.js';

/** The history leaves out all keys that begin with `lock`. */
export const lockName = 'lock:contended';

export interface LockRequest {
  readonly client: number;
  readonly permits: number;
  /** No two requests have the same label. */
  readonly label: string | undefined;
}

type Grant = Pick<Lock, 'permit' | 'token'>;

export class LockMonitor {
  readonly #ports: Pick<SimulatedCluster, 'recorder' | 'evidence'>;
  /** The highest token that was granted, by permit. */
  readonly #tokens = new Map<number, number>();
  readonly #grantsByLabel = new Map<string, Grant>();
  /** For each lock, the function that enters into the history that it is still held. */
  readonly #confirmations = new Map<Lock, () => void>();
  readonly #shown: LockState[] = [];

  constructor(ports: Pick<SimulatedCluster, 'recorder' | 'evidence'>) {
    this.#ports = ports;
  }

  get lastShown(): LockState | undefined {
    return this.#shown.at(-1);
  }

  /**
   * Records a request, and returns the function that records its end. The history has each permit as a lock of its own, which
   * `fencing` allows one holder. No caller may get a permit beyond its own number, so the holders never exceed the largest number.
   */
  request({ client, permits, label }: LockRequest): (lock: Lock | undefined) => void {
    const { recorder, evidence } = this.#ports;
    const records = Array.from({ length: permits }, (_, permit) =>
      recorder.lock({ client, key: `${lockName}, permit ${permit}` }),
    );
    return (lock) => {
      for (const [permit, record] of records.entries())
        record.ended(permit === lock?.permit ? lock.token : undefined);
      if (lock === undefined) return;
      const { permit, token } = lock;
      const record = records[permit];
      if (record === undefined)
        evidence.object('fencing', lockName, `a caller that allows ${permits} holders got permit ${permit}`);
      else if (evidence.judgesLeases) this.#confirmations.set(lock, () => record.held());
      this.#tokens.set(permit, Math.max(token, this.#tokens.get(permit) ?? 0));
      if (label !== undefined) this.#grantsByLabel.set(label, { permit, token });
    };
  }

  /** Notes that a holder relies on its lock now, unless the lock's signal has aborted. */
  relyOn(lock: Lock): void {
    if (!lock.signal.aborted) this.#confirmations.get(lock)?.();
  }

  /** Notes that a guarded transaction is about to send its commit. Returns the function to call if that commit is applied. */
  committing({ permit, token }: Grant): () => void {
    const latest = this.#tokens.get(permit)!;
    return () => {
      if (latest === token) return;
      const message = `the holder of token ${token} sent a commit after token ${latest} was granted, and it was applied`;
      this.#ports.evidence.object('guarded-writes', lockName, message);
    };
  }

  /** Notes the token that a holder reads back after its own guarded write. This finds late commits whose senders got no answer. */
  readBack({ token }: Grant, stored: number): void {
    if (stored >= token) return;
    const message = `a commit of token ${stored} has overwritten one of token ${token}`;
    this.#ports.evidence.object('guarded-writes', lockName, message);
  }

  show(state: LockState): void {
    this.#shown.push(state);
  }

  /** A watch may show a holder before its call returns, so the labels are judged at the end. */
  judgeLabels(): void {
    for (const { label, permit, token } of this.#shown.flatMap(({ holders }) => holders)) {
      const grant = label === undefined ? undefined : this.#grantsByLabel.get(label);
      if (grant === undefined || (grant.permit === permit && grant.token === token)) continue;
      const message = `a watch shows ${label} with permit ${permit} and token ${token}, but it got ${JSON.stringify(grant)}`;
      this.#ports.evidence.object('lock-labels', lockName, message);
      return;
    }
  }
}
