/**
 * The answer to a command, before it is written in either version of the protocol. `null` is the absent value, numbers are integers, and
 * bytes are a bulk string. Each character of a status or an error stands for one byte (latin1), because both can quote what a client sent.
 */
export type Reply =
  null | number | bigint | Uint8Array | StatusReply | ErrorReply | readonly Reply[] | MapReply | NullArray;

export interface StatusReply {
  readonly status: string;
}

export interface ErrorReply {
  /** Begins with its code in capitals, such as `ERR`. */
  readonly error: string;
}

/** RESP2 has no maps, and gets names and values in turn. */
export interface MapReply {
  readonly map: readonly (readonly [name: Reply, value: Reply])[];
}

/** The answer of an EXEC whose watched key has changed. RESP2 writes it differently from `null`. */
export interface NullArray {
  readonly nullArray: true;
}

export const ok: StatusReply = { status: 'OK' };
export const nullArray: NullArray = { nullArray: true };

export function isArray(reply: Reply): reply is readonly Reply[] {
  return Array.isArray(reply);
}

export function isError(reply: Reply): reply is ErrorReply {
  return typeof reply === 'object' && reply !== null && 'error' in reply;
}

/** About the bytes that a reply takes when it is written. */
export function sizeOf(reply: Reply): number {
  if (reply === null || typeof reply !== 'object') return lineBytes;
  if (ArrayBuffer.isView(reply)) return lineBytes + reply.length;
  if (isArray(reply)) return reply.reduce<number>((sum, each) => sum + sizeOf(each), lineBytes);
  if ('map' in reply) return sizeOf(reply.map);
  return lineBytes + ('status' in reply ? reply.status.length : isError(reply) ? reply.error.length : 0);
}

const lineBytes = 16;

export function bulk(text: string): Buffer {
  return Buffer.from(text, 'latin1');
}
