/** Follows who holds a lock, as far as its keys tell. */
import { type FailedCall, listenToMany, type Waits, withCall } from '@kv/arguments';

import { isLockEntry } from '../../operations/kinds/lock-entry.js';
import type { StoredEntry } from '../updates/stored-entries.js';
import type { ResumingWatches } from '../watches/resuming-watches.js';
import { EntryWatch } from './entry-watch.js';
import type { LockKeys } from './lock-keys.js';
import { isVacancy } from './lock-value.js';

export interface LockHolder {
  readonly permit: number;
  /** The holder's label. It is undefined if the holder gave none, and for a moment after the lock was acquired. */
  readonly label: string | undefined;
  /** The holder's fencing token. It is stored with the label, so it is undefined whenever the label is. */
  readonly token: number | undefined;
}

export interface LockState {
  /** The holders in the order of their permits. The list is empty while the lock is free. */
  readonly holders: readonly LockHolder[];
  /** The watch has lost touch with the cluster, so the holders may have changed. */
  readonly isStale: boolean;
}

/** Yields the state when it is first known, and after each change. A slow reader skips states. */
export async function* watchHolders(
  keys: LockKeys,
  { signal, call }: { readonly signal: AbortSignal | undefined; readonly call: FailedCall },
  ports: { readonly waits: Waits; readonly watches: Pick<ResumingWatches, 'follow'> },
): AsyncGenerator<LockState, void> {
  ports.waits.checkNewCall(signal);
  let wake = (): void => undefined;
  const watch = new EntryWatch(keys.holderSelectors(), ports.watches, () => wake());
  const onAbort = (): void => {
    watch.close();
    wake();
  };
  if (signal !== undefined) listenToMany(signal, onAbort);
  let yielded: LockState | undefined;
  try {
    for (;;) {
      signal?.throwIfAborted();
      if (watch.failure !== undefined) throw withCall(watch.failure.error, call);
      const state = watch.isCurrent
        ? { holders: holdersOf(keys, watch.entries), isStale: false }
        : yielded && { ...yielded, isStale: true };
      if (state === undefined || JSON.stringify(state) === JSON.stringify(yielded)) {
        await new Promise<void>((resolve) => (wake = resolve));
      } else {
        yielded = state;
        yield state;
      }
    }
  } finally {
    signal?.removeEventListener('abort', onAbort);
    watch.close();
  }
}

/** A label belongs to the permit that has the same value, so a label that has outlived its holder is never shown. */
function holdersOf(keys: LockKeys, entries: ReadonlyMap<string, StoredEntry>): LockHolder[] {
  const held = [...entries]
    .filter(([, entry]) => isLockEntry(entry) && !isVacancy(entry))
    .map(([name, { value }]) => ({ key: Buffer.from(name, 'latin1'), value }));
  const holders: LockHolder[] = [];
  for (const { key, value } of held) {
    const permit = keys.indexOf(key);
    if (Number.isNaN(permit)) continue;
    const labels = held.filter((other) => other.value.equals(value)).map((other) => keys.labelOf(other.key));
    const { label, token } = labels.find((each) => each !== undefined) ?? {};
    holders.push({ permit, label, token });
  }
  return holders.sort((one, other) => one.permit - other.permit);
}
