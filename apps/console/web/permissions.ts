/** Decides which controls the page offers. The node checks every request itself. */
import type { KeyText, UserView } from '../src/api.js';
import { valueFrom } from '../src/value-text.ts';

/** Returns whether the user has the permission on the key. Without a key, or with an empty one, any prefix is enough. */
export function may(user: UserView | undefined, right: 'read' | 'write' | 'admin', key?: KeyText): boolean {
  if (user === undefined) return true;
  const bytes = key && bytesOf(key);
  if (bytes === undefined || bytes.length === 0) return user[right].length > 0;
  return user[right].some((prefix) =>
    new TextEncoder().encode(prefix).every((byte, at) => bytes[at] === byte),
  );
}

/** The console's writes are conditional, so they need both permissions. */
export function mayEdit(user: UserView | undefined, key: KeyText): boolean {
  if (user === undefined || key.key !== '') return may(user, 'read', key) && may(user, 'write', key);
  return user.read.some((read) =>
    user.write.some((write) => read.startsWith(write) || write.startsWith(read)),
  );
}

/** Returns undefined for a wrong escape, which the node explains when it is asked. */
function bytesOf({ key, isEscaped }: KeyText): Uint8Array | undefined {
  try {
    return valueFrom({ text: key, encoding: isEscaped === true ? 'escaped' : 'plain' });
  } catch {
    return undefined;
  }
}
