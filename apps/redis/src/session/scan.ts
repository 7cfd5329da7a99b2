import { type CallerOptions, keyBytesMax } from '@kv/client';

import { integerOf, keywordOf, syntaxError, type Words } from '../commands/arguments.js';
import { answer, type Plan } from '../commands/step.js';
import { patternBytesMax, scannedKeysMax } from '../limits.js';
import { CommandError } from '../resp/errors.js';
import { bulk } from '../resp/reply.js';
import type { Action } from './command.js';
import { Glob } from './glob.js';
import type { Session } from './session.js';

interface ScanOptions {
  readonly glob: Glob;
  readonly count: number;
  /** Every key is a string. */
  readonly wantsStrings: boolean;
}

/** A call looks for keys that match only so long, since it holds up its connection, and a pattern can be costly. */
const searchMs = 100;

/** Lists keys in their order, so each key that is there throughout comes exactly once. */
export function scan(words: Words, session: Session): Action {
  const after = startOf(words[1]!, session);
  const options = optionsOf(words);
  if (!options.wantsStrings || options.glob.prefix.length > keyBytesMax) return page(0, []);
  return async (turn) => {
    const timeoutMs = session.timeoutMsOf(turn);
    // The time-out is that of each answer, and names the cause. The signal bounds all answers together.
    const bounds = { timeoutMs, signal: AbortSignal.timeout(timeoutMs + searchMs) };
    try {
      return await search(after, options, bounds, session);
    } catch (error) {
      throw error === bounds.signal.reason
        ? new CommandError('TRYAGAIN the cluster has not listed the keys in time')
        : error;
    }
  };
}

/** The first look asks for no more keys than are wanted, which suffices if the pattern is a prefix. Each later one asks for more. */
async function search(
  after: Uint8Array | undefined,
  { glob, count }: ScanOptions,
  bounds: CallerOptions,
  session: Session,
): Promise<Plan> {
  const { budget, cursors, ports } = session.shared;
  const found: Uint8Array[] = [];
  let endMs: number | undefined;
  let gt = after;
  for (let limit = count; ; limit = Math.min(8 * limit, scannedKeysMax)) {
    let seen = 0;
    for await (const key of session.store.client.keys({ prefix: glob.prefix, gt, limit, ...bounds })) {
      endMs ??= ports.clock.monotonicMs() + searchMs;
      budget.check();
      if (glob.matches(key)) found.push(key);
      if (found.length === count || ports.clock.monotonicMs() > endMs)
        return page(cursors.behind(key), found);
      gt = key;
      seen += 1;
    }
    if (seen < limit) return page(0, found);
  }
}

function page(cursor: number, keys: readonly Uint8Array[]): Plan {
  return answer([bulk(String(cursor)), keys]);
}

function startOf(word: Buffer, { shared }: Session): Buffer | undefined {
  const text = word.toString('latin1', 0, 21);
  if (!/^\d{1,20}$/.test(text)) throw new CommandError('ERR invalid cursor');
  if (Number(text) === 0) return undefined;
  const key = shared.cursors.keyOf(Number(text));
  if (key !== undefined) return key;
  throw new CommandError(
    'ERR invalid cursor: this gateway has not issued it, or has forgotten it; begin again at 0',
  );
}

function optionsOf(words: Words): ScanOptions {
  let pattern = bulk('*');
  let count = 10n;
  let wantsStrings = true;
  for (let at = 2; at < words.length; at += 2) {
    const option = keywordOf(words[at]);
    const value = words[at + 1];
    if (value === undefined) throw syntaxError();
    if (option === 'match') pattern = value;
    else if (option === 'type') wantsStrings = keywordOf(value) === 'string';
    else if (option !== 'count' || (count = integerOf(value)) < 1n) throw syntaxError();
  }
  if (pattern.length > patternBytesMax)
    throw new CommandError(`ERR a pattern may have ${patternBytesMax} bytes`);
  return { glob: new Glob(pattern), count: Math.min(Number(count), scannedKeysMax), wantsStrings };
}
