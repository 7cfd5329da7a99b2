/** Serves the call `Export` of the public service. */
import { KvError } from '@kv/errors';

import { streamRefusal } from '../membership/liveness/stream-refusal.js';
import { toConsistency } from '../messages/call-options.js';
import { noBytes } from '../messages/wire-bytes.js';
import type { AuditLog } from '../security/audit-log.js';
import { authorize, localPrincipal } from '../security/principal.js';
import type { KvService } from '../transport.js';
import { fromEntry } from './kv-service.js';
import type { NodeParts } from './parts.js';

export function createExportService(parts: NodeParts, audit: AuditLog): Pick<KvService, 'export'> {
  return {
    export: async function* ({ prefix, consistency: level }, { principal = localPrincipal, signal }) {
      // The line comes first, because `kv export --no-consistent` goes on as a scan if this call is refused.
      audit.record(principal, { hasPrefix: prefix.length > 0 }, 'a client has asked for an export');
      // Every export pauses all writers, so it needs the right on the empty prefix, whatever its own prefix is (rule *Images*).
      const checkRight = (): void => authorize(principal.identity(), 'export', noBytes);
      checkRight();
      const consistency = toConsistency(level);
      if (consistency !== 'quorum' && consistency !== 'all')
        throw new KvError(
          'invalid-argument',
          `consistency: a moment needs the level 'quorum' or 'all', not '${consistency}'`,
        );
      parts.coordinator.check.scan({ prefix, consistency });
      const refusal = streamRefusal(parts);
      if (refusal !== undefined) throw refusal;
      yield { entries: [], momentMs: 0, isLast: false };
      for await (const page of parts.runExport({ prefix, consistency }, signal)) {
        // An export may take hours, and the right may be taken away meanwhile.
        checkRight();
        yield { ...page, entries: page.entries.map(fromEntry) };
      }
    },
  };
}
