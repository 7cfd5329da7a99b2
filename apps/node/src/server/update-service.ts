/** Serves the updates that other members forward to this one, because it is the first owner of their key that answers (rule 26). */
import { memberOf } from '@kv/hlc';
import type { UpdateResult } from '@kv/replication';
import { formatLevels } from '@kv/storage';

import { checkedHeader, replyHeader, toFormatLevel } from '../messages/message-header.js';
import { fromUpdateResult, toUpdateRequest } from '../messages/update-messages.js';
import type { Clock } from '../ports.js';
import type { NodeParts } from '../start/parts.js';
import type { ReplicaService } from '../transport.js';

export function createUpdateService(
  { header: options, hlc, engine, peers, coordinator }: NodeParts,
  { clock }: { readonly clock: Clock },
): Pick<ReplicaService, 'update'> {
  return {
    update: async (message) => {
      const { epoch, from, deadlineMs } = checkedHeader(message.header, options);
      const request = toUpdateRequest(message);
      if (epoch > options.epoch()) await peers.catchUp(memberOf(from), epoch);
      // A forwarded update proves that all members know updates. If that cannot be stored, the other owners form the quorum.
      const level = Math.max(formatLevels.updates, toFormatLevel(message.header));
      if (engine.formatLevel < level) await engine.raiseFormat(level).catch(() => undefined);
      const call = { timeoutMs: deadlineMs === 0 ? undefined : deadlineMs };
      const result = await new Promise<UpdateResult>((resolve, reject) => {
        coordinator.submit.forwarded(request, call, { resolve, reject });
      });
      const header = replyHeader(options, { hlc, clock }, options.purgeFloor());
      return { header, ...fromUpdateResult(result, request) };
    },
  };
}
