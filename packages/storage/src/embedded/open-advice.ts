import { factsOf, isKvError, KvError } from '@kv/errors';

import { holdChain, type StoreDirectory } from '../recovery/held-chain.js';
import { ownerAdvice } from '../system/denied-file.adapter.js';
import { isDenied, isSystemError } from '../system/file-errors.js';

/** Throws the error of a writer's `open` again. If a permission was lacking, it adds the remedies that can work. */
export async function rethrowWithAdvice(error: unknown, place: StoreDirectory): Promise<never> {
  if (!isKvError(error) || error.code !== 'invalid-argument' || !isDenied(error.cause)) throw error;
  let message = error.message + ownerAdvice(error.cause, place.directory);
  if (await mayRead(place))
    message += '. To read a directory that may not be written, open with readOnly: true';
  throw new KvError(error.code, message, factsOf(error));
}

async function mayRead(place: StoreDirectory): Promise<boolean> {
  try {
    const chain = await holdChain(place, 0);
    await chain.release();
    return true;
  } catch (error) {
    return !isSystemError(error);
  }
}
