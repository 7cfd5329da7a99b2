import { Client, credentials, Metadata, type ServiceError } from '@grpc/grpc-js';
import { afterAll, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';
import { errorTrailerKey, kvErrorFromFailure } from '@kv/proto';
import type { Caller, CallOptions, Coordinator } from '@kv/replication';
import { createRecordingLogger, ticking } from '@kv/testing';

import { createLoadShedder } from '../load/load-shedder.js';
import { WorkLimit } from '../load/work-limit.js';
import { CallMeter } from '../monitoring/call-meter.js';
import { grpcTransport } from '../system/grpc-transport.adapter.js';
import type { NodeServices } from '../transport.js';
import { createSessionService } from './session-service.js';

/** Stands in for an operation whose time runs out. Its error names the time that it was given. */
function timeOut(_: unknown, { timeoutMs }: CallOptions, caller: Caller<never>) {
  const error = new KvError('timeout', `no quorum in ${String(timeoutMs)} ms`, { outcome: 'unknown' });
  setImmediate(() => caller.reject(error));
  return { abandon: () => undefined };
}

const ports = { clock: ticking.clock, timers: ticking.timers, logger: createRecordingLogger() };
const submit = { put: timeOut, get: timeOut };
const session = createSessionService(
  { requestTimeoutMs: 5_000 },
  {
    ...ports,
    coordinator: { submit, heldKeys: { isEmpty: true } } as unknown as Coordinator,
    shedder: createLoadShedder({ bytesMax: 2 ** 20, retryAfterMs: 30 }),
    engine: { largeRecordBytes: () => 0 },
    workLimit: new WorkLimit(ports),
    meter: new CallMeter({ slowMs: 0 }, ports),
  },
);
const services = { kv: { session }, cluster: {}, replica: {} } as unknown as NodeServices;
const listener = await grpcTransport(ports).listen({ host: '127.0.0.1', port: 0 }, services);
const client = new Client(`127.0.0.1:${listener.port}`, credentials.createInsecure());
const asIs = (bytes: Buffer): Buffer => bytes;

afterAll(async () => {
  client.close();
  await listener.close({ drainMs: 0 });
});

it.each([
  ['Put', '700m', 650, 'unknown'],
  ['Get', '2S', 1_950, undefined],
])(
  'a %s with the gRPC deadline %s gets %i ms, and its caller receives the node’s error',
  async (method, deadline, timeoutMs, outcome) => {
    // The client's own `deadline` option would also start a timer, which could fire before the answer arrives.
    const headers = Metadata.fromHttp2Headers({ 'grpc-timeout': deadline });
    const {
      code: status,
      details,
      metadata,
    } = await new Promise<ServiceError>((resolve) => {
      client.makeUnaryRequest(`/kv.v1.KV/${method}`, asIs, asIs, Buffer.alloc(0), headers, (error) =>
        resolve(error!),
      );
    });
    const trailer = metadata.get(errorTrailerKey)[0] as Buffer;
    expect(kvErrorFromFailure({ status, details, trailer })).toMatchObject({
      code: 'timeout',
      message: `no quorum in ${timeoutMs} ms`,
      outcome,
    });
  },
);
