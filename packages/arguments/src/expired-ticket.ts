/**
 * The failures of a write whose reserved version can no longer be acknowledged (protocol rule 73). Released nodes mark them by nothing but
 * the first words of the message, so these words must not change.
 */
import type { KvError } from '@kv/errors';

export const expiredTicketWords = 'the reserved version has expired';
export const voidTicketWords = `${expiredTicketWords} without taking effect`;

/**
 * Judges a node's own error. A `void` ticket has not taken effect and never will, so the write may get another version. One that is `in-doubt` may have.
 * The result is undefined if the same ticket may still succeed.
 */
export function ticketFateOf({ code, message }: KvError): 'void' | 'in-doubt' | undefined {
  if (code !== 'timeout' || !message.startsWith(expiredTicketWords)) return undefined;
  return message.startsWith(voidTicketWords) ? 'void' : 'in-doubt';
}
