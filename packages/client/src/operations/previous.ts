import { decodeReplaced, type Previous, unknown } from '@kv/arguments';
import { PreviousState } from '@kv/proto';

import type { AnyEncoding, Codec, Decoded } from '../arguments/encoding.js';

export { decodeReplaced, type Previous, unknown };

export function decodePrevious<V extends AnyEncoding>(
  { previous, previousValue }: { readonly previous: PreviousState; readonly previousValue: Uint8Array },
  codec: Codec<V>,
): Previous<Decoded<V>> {
  if (previous === PreviousState.NONE) return undefined;
  if (previous !== PreviousState.VALUE) return unknown;
  return decodeReplaced(previousValue, codec);
}
