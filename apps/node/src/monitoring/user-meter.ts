/** Counts the operations of each user, and shows their keys to `kv top` while somebody looks. */
import type { ErrorCode } from '@kv/errors';
import { isReadOnly, type OperationName } from '@kv/proto';
import type { CommitRequest } from '@kv/replication';

import type { AuditLog } from '../security/audit-log.js';
import { userNameOf } from '../security/identify.js';
import type { Principal } from '../security/principal.js';

export interface ClientCall {
  readonly key?: Uint8Array | undefined;
  readonly principal?: Principal | undefined;
  readonly commit?: CommitRequest | undefined;
  readonly reads?: readonly { readonly key: Uint8Array }[] | undefined;
  /** The number of keys that the call asks to delete. */
  readonly deletes?: number;
}

/** The totals of one user since the node started. */
export interface UserTotals {
  readonly name: string;
  operations: number;
  refusals: number;
  readonly refusalsByCode: Map<ErrorCode, number>;
}

/** @param share the part of the operation that this node has served */
type KeyListener = (key: Uint8Array, share: number, isWrite: boolean) => void;

/** The number of operations that a call counts as if it succeeds, and if it fails. */
export type Share = Readonly<Record<'succeeded' | 'failed', number>>;

const whole: Share = { succeeded: 1, failed: 1 };
/** The client sends the same request to two owners. If that fails it asks a coordinator, where the operation counts. */
const oneOfTwo: Share = { succeeded: 0.5, failed: 0 };

const shares: Readonly<Record<string, Share>> = {
  replicaRead: oneOfTwo,
  replicaWrite: oneOfTwo,
  // The operation is counted with the write that follows the ticket. No write follows a ticket that failed.
  ticket: { succeeded: 0, failed: 1 },
  // If one of two tickets fails, the client asks a coordinator for one.
  replicaTicket: { succeeded: 0, failed: 0 },
  // A hold serves the reads or the commit that follow it.
  hold: { succeeded: 0, failed: 0 },
  // A fence only asks what became of a write.
  fence: { succeeded: 0, failed: 0 },
};

/** One operation may take several calls. The shares of those calls add up to 1 over all nodes. */
export function shareOf(callName: string): Share {
  return shares[callName] ?? whole;
}

const refusalCodes: readonly ErrorCode[] = ['overloaded', 'memory-full', 'disk-full', 'permission-denied'];

export class UserMeter {
  readonly #totals = new Map<string, UserTotals>();
  readonly #listeners = new Set<KeyListener>();
  readonly #audit: AuditLog;

  constructor(audit: AuditLog) {
    this.#audit = audit;
  }

  /** Returns copies of the totals of all users who have sent an operation. */
  all(): UserTotals[] {
    return [...this.#totals.values()].map((totals) => ({ ...totals }));
  }

  /** @returns a function that removes the listener */
  listen(listener: KeyListener): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Counts a call of the KV service that has just ended. `code` is its error, if it failed. */
  count(name: OperationName, call: ClientCall, code: ErrorCode | undefined): void {
    const { principal, deletes = 0 } = call;
    if (principal === undefined) return;
    if (deletes > 0) this.#audit.countDeletes(principal, deletes);
    const user = userNameOf(principal.identity());
    if (user === undefined && this.#listeners.size === 0) return;
    const share = code === undefined ? shareOf(name).succeeded : shareOf(name).failed;
    if (share === 0) return;
    if (user !== undefined) this.#countFor(user, share, code);
    // The key of an invalid request may be far longer than any real one.
    if (this.#listeners.size > 0 && code !== 'invalid-argument') this.#showKeys(name, call, share);
  }

  #countFor(name: string, share: number, code: ErrorCode | undefined): void {
    let totals = this.#totals.get(name);
    if (totals === undefined) {
      totals = { name, operations: 0, refusals: 0, refusalsByCode: new Map() };
      this.#totals.set(name, totals);
    }
    totals.operations += share;
    if (code === undefined || !refusalCodes.includes(code)) return;
    totals.refusals += 1;
    totals.refusalsByCode.set(code, (totals.refusalsByCode.get(code) ?? 0) + 1);
  }

  #showKeys(name: OperationName, { key, commit, reads }: ClientCall, share: number): void {
    for (const listener of this.#listeners) {
      if (commit !== undefined) {
        for (const check of commit.checks) listener(check.key, share, false);
        for (const write of commit.writes) listener(write.key, share, true);
      } else if (reads !== undefined) {
        for (const read of reads) listener(read.key, share, false);
      } else if (key !== undefined && key.length > 0) listener(key, share, !isReadOnly(name));
    }
  }
}
