/** SCAN and KEYS. Both list keys in byte order, so a key that exists throughout is returned exactly once. */
import type { CallerOptions } from '@kv/client';

import type { Words } from '../commands/arguments.js';
import { cursorOf, globOf, type ScanOptions, scanOptionsOf } from '../commands/scan-options.js';
import { answer, type Plan } from '../commands/step.js';
import type { Turn } from '../commands/turn.js';
import { listedBytesMax, listedKeysMax, scannedKeysMax } from '../limits.js';
import { CommandError, refusal } from '../resp/errors.js';
import { listKeys } from '../store/listing.js';
import { storedTypeOf } from '../values/encoding.js';
import type { Alone } from './command.js';
import type { Session } from './session.js';

/** One SCAN searches for matching keys for at most this long, because it blocks its connection and a pattern can be costly. */
const searchMs = 100;

export function scan(words: Words, session: Session): Alone {
  const after = startOf(cursorOf(words[1]), session);
  const options = scanOptionsOf(words.slice(2));
  return (turn) => bounded(session, turn, '', (bounds) => search(after, options, bounds, session));
}

export function keys(words: Words, session: Session): Alone {
  const glob = globOf(words[1]!);
  const { database, budget } = session.scope;
  const advice = '; use SCAN, or a pattern that begins with a longer prefix';
  const list = async (bounds: CallerOptions): Promise<Plan> => {
    const found: string[] = [];
    let bytes = 0;
    for await (const [key] of listKeys(session.store.client, database, { prefix: glob.prefix, ...bounds })) {
      const word = database.wordOf(key);
      if (!glob.matches(word, budget)) continue;
      // A copy does not keep the key's whole page in memory.
      found.push(Buffer.from(word).toString('latin1'));
      if (found.length > listedKeysMax || (bytes += word.length) > listedBytesMax)
        throw refusal(`KEYS returns up to ${listedKeysMax} keys and ${listedBytesMax} bytes${advice}`);
    }
    return answer(found);
  };
  return (turn) => bounded(session, turn, advice, list);
}

/** The timeout applies to each request, and its error names the cause. The signal limits all requests together. */
async function bounded(
  session: Session,
  turn: Turn,
  advice: string,
  list: (bounds: CallerOptions) => Promise<Plan>,
): Promise<Plan> {
  const timeoutMs = session.timeoutMsOf(turn);
  const deadline = new AbortController();
  const { signal } = deadline;
  const cancel = session.shared.ports.timers.after(timeoutMs + searchMs, () => deadline.abort());
  try {
    return await list({ timeoutMs, signal });
  } catch (error) {
    throw error === signal.reason
      ? new CommandError(`TRYAGAIN the cluster has not listed the keys in time${advice}`)
      : error;
  } finally {
    cancel();
  }
}

/** The first request asks for only `count` keys, which is enough if the pattern is a prefix. Each later request asks for more. */
async function search(
  after: Uint8Array | undefined,
  { glob, count: wanted = 10, type }: ScanOptions,
  bounds: CallerOptions,
  { shared: { budget, cursors, ports }, scope: { database }, store }: Session,
): Promise<Plan> {
  const count = Math.min(wanted, scannedKeysMax);
  const found: Uint8Array[] = [];
  let endMs: number | undefined;
  let gt = after;
  for (let limit = count; ; limit = Math.min(8 * limit, scannedKeysMax)) {
    let seen = 0;
    const listing = { prefix: glob.prefix, gt, limit, withValues: type !== undefined, ...bounds };
    for await (const [key, value] of listKeys(store.client, database, listing)) {
      endMs ??= ports.clock.monotonicMs() + searchMs;
      const word = database.wordOf(key);
      if (glob.matches(word, budget) && (value === undefined || storedTypeOf(value) === type))
        found.push(Buffer.from(word));
      if (found.length === count || ports.clock.monotonicMs() > endMs)
        return answer([String(cursors.behind(key)), found]);
      gt = key;
      seen += 1;
    }
    if (seen < limit) return answer(['0', found]);
  }
}

function startOf(cursor: number, { shared }: Session): Buffer | undefined {
  const key = cursor === 0 ? undefined : shared.cursors.keyOf(cursor);
  if (cursor === 0 || key !== undefined) return key;
  throw refusal('invalid cursor: this gateway has not issued it, or has forgotten it; begin again at 0');
}
