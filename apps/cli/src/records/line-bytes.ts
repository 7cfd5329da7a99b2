/** Helps the readers that look at the bytes of an exported line without parsing it as JSON. */
export const quote = 0x22;
export const backslash = 0x5c;
export const keyStart = Buffer.from('{"key":"');
export const valueStart = Buffer.from('","value":"');

export function hasAt(text: Uint8Array, part: Uint8Array, at: number): boolean {
  for (let index = 0; index < part.length; index += 1) if (text[at + index] !== part[index]) return false;
  return true;
}
