import { hash } from 'node:crypto';

/** Returns the digest that `ifDigest` takes for this text. */
export function digestOf(text: string): string {
  return hash('sha256', text);
}
