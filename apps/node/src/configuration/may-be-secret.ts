import { looksLikeSecret } from '@kv/streams';

/** Whether the value of a flag that names no readable file must stay out of messages. Any text can be a cluster secret. */
export function mayBeSecret(flag: string, path: string): boolean {
  return flag === '--cluster-secret' || looksLikeSecret(path);
}
