/**
 * Tells a conditional write that has failed whether it has lost to a blind write, such as a put or an increment (rule *Holds for commits*).
 * Blind writes never lose, so only a hold wins against them. Among conditional writes one wins in each round, and a hold would slow them.
 *
 * The home of a key sees all its conditional writes, and remembers the latest. If it has forgotten, a client at worst takes a needless hold.
 */
import { hashKey } from '@kv/storage';

import type { UpdateRequest, UpdateResult } from '../../quorum/update.js';
import type { Caller } from '../caller.js';

/** Keys share these places by their hashes. A contested key is written so often that its place is seldom taken in between. */
const places = 16_384;

export class ConditionalVersions {
  /** The timestamp of the latest conditional write of each key. */
  #timestamps: Float64Array | undefined;

  /** Returns the caller that gets the update's result in place of this one. */
  judging({ key, update }: UpdateRequest, caller: Caller<UpdateResult>): Caller<UpdateResult> {
    const condition = update.kind === 'write' ? update.condition : undefined;
    // A write that only needs the key to be present does not lose against other writes.
    if (condition === undefined || (condition !== 'absent' && 'digest' in condition)) return caller;
    const timestamps = (this.#timestamps ??= new Float64Array(places));
    const place = (hashKey(key) >>> 0) % places;
    return {
      resolve: (result) => {
        const { before, after } = result;
        if (after !== undefined) timestamps[place] = after.version.timestamp;
        const lostToBlindWrite = after === undefined && before.version.timestamp !== timestamps[place];
        caller.resolve(lostToBlindWrite ? { ...result, lostToBlindWrite } : result);
      },
      reject: (error) => caller.reject(error),
    };
  }
}
