/**
 * The answer to a command, before it is written in either version of the protocol. `null` is the absent value, numbers are integers, and
 * bytes or a string are a bulk string. Each character of a string, a status or an error stands for one byte (latin1).
 */
export type Reply =
  | null
  | number
  | bigint
  | string
  | Uint8Array
  | StatusReply
  | ErrorReply
  | readonly Reply[]
  | NullArray
  | Resp3Reply;

/** These replies have a type of their own only in RESP3. `inResp2` gives their other form. */
export type Resp3Reply =
  | { readonly map: readonly Pair[] }
  | { readonly pairs: readonly Pair[] }
  | { readonly set: readonly Reply[] }
  | { readonly double: string }
  | Pushes;

/** Each element is a frame of its own: a message, or the confirmation of one channel of a SUBSCRIBE. RESP2 writes them as arrays. */
export interface Pushes {
  readonly pushes: readonly (readonly Reply[])[];
}

export type Pair = readonly [Reply, Reply];

export interface StatusReply {
  readonly status: string;
}

export interface ErrorReply {
  /** The message begins with an error code in capitals, such as `ERR`. */
  readonly error: string;
  /** Marks the gateway's own REFUSED or CORRUPT, after which a transaction or a script writes nothing. A script cannot forge it. */
  readonly isRefusal?: true;
}

/** An absent array, such as the answer of an EXEC whose watched key has changed. RESP2 writes it differently from `null`. */
export interface NullArray {
  readonly nullArray: true;
}

export const ok: StatusReply = { status: 'OK' };
export const nullArray: NullArray = { nullArray: true };
/** This reply sends no byte. */
export const nothing: Pushes = { pushes: [] };

export function isArray(reply: Reply): reply is readonly Reply[] {
  return Array.isArray(reply);
}

export function isError(reply: Reply): reply is ErrorReply {
  return typeof reply === 'object' && reply !== null && 'error' in reply;
}

export function isRefusal(reply: Reply): reply is ErrorReply & { readonly isRefusal: true } {
  return isError(reply) && reply.isRefusal === true;
}

export function inResp2(reply: Resp3Reply): Reply {
  if ('double' in reply) return reply.double;
  if ('pushes' in reply) return reply.pushes;
  return 'set' in reply ? reply.set : flatten('map' in reply ? reply.map : reply.pairs);
}

/** The built-in `flat` is so slow that it would be the largest cost of reading a large hash. */
export function flatten(pairs: readonly Pair[]): Reply[] {
  const elements: Reply[] = [];
  for (const [first, second] of pairs) elements.push(first, second);
  return elements;
}

/** Estimates the size of the encoded reply in bytes. */
export function sizeOf(reply: Reply): number {
  if (typeof reply === 'string' || ArrayBuffer.isView(reply)) return lineBytes + reply.length;
  if (reply === null || typeof reply !== 'object' || 'nullArray' in reply) return lineBytes;
  if (isArray(reply)) return reply.reduce<number>((sum, each) => sum + sizeOf(each), lineBytes);
  return sizeOf('status' in reply ? reply.status : 'error' in reply ? reply.error : inResp2(reply));
}

const lineBytes = 16;

/** Converts any text to the form that a reply needs, in which each character stands for one byte of its UTF-8. */
export function asBytes(text: string): string {
  return Buffer.from(text).toString('latin1');
}

export function bulk(text: string): Buffer {
  return Buffer.from(text, 'latin1');
}
