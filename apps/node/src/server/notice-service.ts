/** Serves the notices for the watches that other members serve (rule 41). */
import { checkedHeader, replyHeader } from '../messages/message-header.js';
import { fromNotices } from '../messages/notice-messages.js';
import type { Clock } from '../ports.js';
import type { NodeParts } from '../start/parts.js';
import type { ReplicaService } from '../transport.js';

export function createNoticeService(
  { header: options, hlc, notifier }: NodeParts,
  { clock }: { readonly clock: Clock },
): Pick<ReplicaService, 'notices'> {
  return {
    notices: async (request) => {
      checkedHeader(request.header, options);
      const notices = await notifier.answer(request);
      return fromNotices(notices, replyHeader(options, { hlc, clock }, options.purgeFloor()));
    },
  };
}
