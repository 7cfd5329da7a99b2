import { hash } from 'node:crypto';

/** Returns the hash as 64 hexadecimal digits. A text is hashed as UTF-8. */
export function sha256(data: string | Uint8Array): string {
  return hash('sha256', data);
}
