/** The failures of a write whose ticket can no longer be acknowledged (protocol rule *Expired tickets*). */
import type { KvError } from '@kv/errors';

/**
 * Judges a node's own error. A `void` ticket has not taken effect and never will, so the write may get another version. One that is `in-doubt` may have.
 * The result is undefined if the same ticket may still succeed.
 */
export function ticketFateOf(error: KvError): 'void' | 'in-doubt' | undefined {
  const { reason } = error;
  if (reason === 'ticket-void') return 'void';
  return reason === 'ticket-expired' ? 'in-doubt' : undefined;
}
