import { factsOf, isKvError, KvError } from '@kv/errors';

import { isDamage } from '../files/damaged-file.js';
import { ownerAdvice } from '../files/denied-file.adapter.js';
import { isDenied, isSystemError } from '../files/file-errors.js';
import { shellWord } from '../files/shell-word.js';
import { manifestFromNames } from '../inspect/manifest-from-names.js';
import { holdChain, type StoreDirectory } from '../recovery/held-chain.js';

/** Throws the error of a writer's `open` again. After damage, or if a permission was lacking, it adds the remedies that can work. */
export async function rethrowWithAdvice(error: unknown, place: StoreDirectory): Promise<never> {
  if (!isKvError(error)) throw error;
  if (isDamage(error) && (await hasRecords(place))) {
    const advice = `To save the intact entries, run: kv storage dump ${shellWord(place.directory)}`;
    throw new KvError(error.code, `${error.message}. ${advice}`, factsOf(error));
  }
  if (error.code !== 'invalid-argument' || !isDenied(error.cause)) throw error;
  let message = error.message + ownerAdvice(error.cause, place.directory);
  if (await mayRead(place))
    message += '. To read a directory that may not be written, open with readOnly: true';
  throw new KvError(error.code, message, factsOf(error));
}

async function hasRecords({ fileSystem, directory }: StoreDirectory): Promise<boolean> {
  try {
    return (
      (await manifestFromNames(directory, await fileSystem.list(directory), { fileSystem })) !== undefined
    );
  } catch {
    return false;
  }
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
