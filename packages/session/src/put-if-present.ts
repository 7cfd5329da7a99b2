/** The put of a save, also beside nodes of release 0.16, which refuse the condition "if present". */
import type { Lifetime, PrefixedStore, PutIfResult, VersionFields } from '@kv/arguments';
import { hasCode, KvError } from '@kv/errors';

export interface Put {
  readonly id: string;
  readonly value: string;
  readonly lifetime: Lifetime;
  readonly ifDigest: string | undefined;
}

/** No entry has this version, so a put with it is refused with the current entry, whatever the client's level of reads. */
const impossibleVersion: VersionFields = { timestamp: 1, node: 0xffff_ffff };
/** Each touch changes the version, and endless touches must not hold a request for ever. */
const touchesMax = 1_000;

/** The result may also be a refusal without `ifDigest`, if another save has taken effect during this one. */
export async function putIfPresent(store: PrefixedStore, put: Put): Promise<PutIfResult> {
  const { id, value, lifetime, ifDigest } = put;
  let result: PutIfResult;
  try {
    result = await store.putIf(id, value, { ...lifetime, ifPresent: true, ...(ifDigest && { ifDigest }) });
  } catch (error) {
    // A node of 0.16 gives no reason. If an argument is really wrong, the older call fails in the same way.
    if (!hasCode(error, 'invalid-argument')) throw error;
    return putOnVersion(store, put, impossibleVersion);
  }
  if (result.applied || result.current === undefined || result.current.digest !== ifDigest) return result;
  // The text is unchanged. So the store has an encoding such as `json`, and its bytes have another digest than the text.
  return putOnVersion(store, put, result.current.version);
}

async function putOnVersion(
  store: PrefixedStore,
  { id, value, lifetime, ifDigest }: Put,
  firstVersion: VersionFields,
): Promise<PutIfResult> {
  let digest = ifDigest;
  let ifVersion = firstVersion;
  for (let touches = 0; touches <= touchesMax; touches += 1) {
    const result = await store.putIf(id, value, { ...lifetime, ifVersion });
    if (result.applied || result.current === undefined) return result;
    digest ??= result.current.digest;
    if (result.current.digest !== digest) return result;
    ifVersion = result.current.version;
  }
  const message = `other requests renewed the session during each of ${touchesMax} attempts to save it; upgrade all nodes, or set touchAfterMs: 1_000`;
  throw new KvError('timeout', message, { outcome: 'not-applied' });
}
