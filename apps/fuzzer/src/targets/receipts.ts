import { ok } from 'node:assert/strict';

import { encodeDirectly } from '@kv/proto';
import { TraceRequest, TraceResponse } from '@kv/proto/internal';
import { hashKey } from '@kv/storage';

import { decodeReceipts, encodeReceipts, ReceiptRing, toTracedVersion } from '../internals.js';
import { mutate } from '../mutate.js';
import { type Target, unlessRefused } from '../target.js';
import { isRefusal } from './transactions.js';
import { decodedUnlessRefused } from './wire.js';

const key = Buffer.from('key');

/** Whatever receipts a member has kept and whatever it is asked, a trace must end, lead downwards, and have a reply that can be sent. */
export const trace: Target = {
  cases: 10_000,
  run(random) {
    const someVersion = () => toTracedVersion({ timestamp: random.below(6), node: 1 });
    const receipts = Array.from({ length: 9 }, () => ({
      version: someVersion(),
      parent: someVersion(),
      operationId: new Uint8Array(16),
      hadValue: true,
      sum: key,
    }));
    const bytes = encodeReceipts([{ key, receipts }])!;
    const ring = new ReceiptRing(7);
    ring.keep(bytes);
    unlessRefused(() => ring.keep(mutate(bytes, random)), isRefusal);
    const asked = TraceRequest.create({ keyHash: hashKey(key), from: someVersion(), idHashes: [0] });
    const intact = Buffer.from(encodeDirectly(TraceRequest, asked));
    const request = decodedUnlessRefused(TraceRequest, random.pick([intact, mutate(intact, random)]));
    const from = request && unlessRefused(() => toTracedVersion(request.from), isRefusal);
    if (request === undefined || from === undefined) return false;
    const sent = TraceResponse.encode({ header: undefined, ...ring.follow({ ...request, from }) }).finish();
    ok(toTracedVersion(TraceResponse.decode(sent).reached).timestamp <= from.timestamp);
    const reply = decodedUnlessRefused(TraceResponse, mutate(sent, random));
    for (const { operationId } of decodeReceipts(reply?.receipts ?? key)) ok(operationId.length === 16);
    return true;
  },
};
