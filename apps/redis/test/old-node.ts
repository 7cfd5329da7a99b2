import { type Commit, KvError } from '@kv/client';

/** Returns the error that a node of release 0.16 causes for this call of the client, if it does not know the call. */
export function refusalOfOldNode(method: string, [first]: readonly unknown[]): KvError | undefined {
  const outcome = 'not-applied';
  if (method === 'getAtomic' || method === 'holdKeys')
    return new KvError('invalid-argument', 'an old node', { outcome, reason: 'unknown-operation' });
  const writes = method === 'commit' ? [...((first as Commit).writes ?? [])] : [];
  const hasIncrement = writes.some(({ type }) => type === 'increment');
  return hasIncrement ? new KvError('unimplemented', 'an old node', { outcome }) : undefined;
}
