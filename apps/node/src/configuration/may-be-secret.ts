import { looksLikeSecret } from '@kv/streams';

/** Returns whether messages must hide the value of a flag that names no readable file. Any text can be a cluster secret. */
export function mayBeSecret(flag: string, path: string): boolean {
  return flag === '--cluster-secret' || looksLikeSecret(path);
}
