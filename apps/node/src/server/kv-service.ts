/** Creates the public service, which translates between wire messages and calls of the coordinator. */
import type { ScanEntry as ScanEntryMessage, ScanResponse } from '@kv/proto';
import type { Coordinator, ScanEntry } from '@kv/replication';

import { requestOverheadBytes } from '../limits.js';
import { scanOptions, toConsistency } from '../messages/call-options.js';
import { asBuffer, forEncoding, noBytes } from '../messages/wire-bytes.js';
import { localPrincipal } from '../security/principal.js';
import { rangeReadable, scanReadable } from '../security/readable-keys.js';
import type { KvService } from '../transport.js';
import { createSessionService, type SessionServicePorts } from './session-service.js';

export function createKvService(
  options: { readonly requestTimeoutMs: number },
  ports: SessionServicePorts & { readonly coordinator: Coordinator },
): Omit<KvService, 'watch' | 'export'> {
  const { coordinator, shedder } = ports;
  return {
    session: createSessionService(options, ports),
    range: async ({ from, before, reverse, limit, omitValues, consistency }, context) => {
      const { principal = localPrincipal } = context;
      const request = { from, before, reverse, limit, omitValues, consistency: toConsistency(consistency) };
      // The request is checked before it is narrowed to what the user may read, because narrowing could hide a wrong bound.
      coordinator.check.range(request);
      shedder.take(requestOverheadBytes, principal.client);
      try {
        const { entries, rest } = await rangeReadable(principal.identity(), request, (part) =>
          coordinator.range(part, scanOptions(context)),
        );
        const next = rest === undefined ? noBytes : asBuffer(reverse ? rest.before : rest.from);
        return { entries: entries.map(omitValues ? fromKey : fromEntry), next };
      } finally {
        shedder.give(requestOverheadBytes, principal.client);
      }
    },
    scan: async function* ({ prefix, after, limit, consistency }, context) {
      const { principal = localPrincipal } = context;
      const request = { prefix, after, limit, consistency: toConsistency(consistency) };
      coordinator.check.scan(request);
      // The coordinator bounds the memory of its pages, so only the overhead of the scan is counted here.
      shedder.take(requestOverheadBytes, principal.client);
      try {
        const pages = scanReadable(principal, request, (part) =>
          coordinator.scan(part, scanOptions(context)),
        );
        for await (const page of pages) yield fromScanPage(page);
      } finally {
        shedder.give(requestOverheadBytes, principal.client);
      }
    },
  };
}

function fromScanPage(page: { entries: readonly ScanEntry[]; next: Uint8Array | undefined }): ScanResponse {
  const next = page.next === undefined ? noBytes : asBuffer(page.next);
  return { entries: page.entries.map(fromEntry), next };
}

export function fromEntry({ key, value, version, expiresAtMs }: ScanEntry): ScanEntryMessage {
  return { key: forEncoding(key), value: forEncoding(value), version, expiresAtMs };
}

function fromKey({ key, version, expiresAtMs }: ScanEntry): ScanEntryMessage {
  return { key: forEncoding(key), value: noBytes, version, expiresAtMs };
}
