import { parseDouble } from '../commands/floats.js';
import { Refusal } from './connection.js';
import type { Requests, Source } from './source.js';

/** A key with neither a value nor a problem has expired, or was deleted, since SCAN named it. */
export interface SourceKey {
  readonly name: Buffer;
  type: string;
  /** An upper bound for the size of the reply that has the key's value, if that is still to be read. */
  replyBytes: number;
  value: Buffer | undefined;
  expiresAtMs: number | undefined;
  /** Says why the key cannot move. */
  problem: string | undefined;
}

/** Sends a command for each key that has no problem yet. A refusal becomes the key's problem. */
export function askAbout(
  source: Source,
  keys: readonly SourceKey[],
  requests: Requests<SourceKey>,
): Promise<void> {
  return source.sendEach(
    keys.filter(({ problem }) => problem === undefined),
    {
      ...requests,
      take: (key, reply) => {
        if (reply instanceof Refusal) key.problem = reply.problem;
        else requests.take(key, reply);
      },
    },
  );
}

/** Returns the items of a reply as the gateway stores them. */
export function storedItems(type: string, items: readonly Buffer[]): string[] {
  return items.map((item, at) => {
    const text = item.toString('latin1');
    return type === 'zset' && at % 2 === 1 ? String(parseDouble(text)) : text;
  });
}
