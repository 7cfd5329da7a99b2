import { Client, credentials, type ServiceError } from '@grpc/grpc-js';
import { expect, it } from '@jest/globals';
import { errorTrailerKey, kvErrorFromFailure, SessionRequest } from '@kv/proto';
import { systemClock, systemTimers } from '@kv/storage';
import { createRecordingLogger } from '@kv/testing';

import { grpcTransport } from '../system/grpc-transport.adapter.js';
import type { NodeServices, Session } from '../transport.js';

const asIs = (bytes: Buffer): Buffer => bytes;

it('the standard deadline of gRPC is the one to which a request is answered, and says what became of it', async () => {
  const timeouts: number[] = [];
  const session = (): Session => ({
    underWay: 0,
    receive: (message) =>
      void timeouts.push(...SessionRequest.decode(message).operations.map(({ timeoutMs }) => timeoutMs)),
    drained: () => Promise.resolve(),
    close: () => undefined,
  });
  const services = { kv: { session }, cluster: {}, replica: {} } as unknown as NodeServices;
  const ports = { clock: systemClock(), timers: systemTimers(), logger: createRecordingLogger() };
  const listener = await grpcTransport(ports).listen({ host: '127.0.0.1', port: 0 }, services);
  const client = new Client(`127.0.0.1:${listener.port}`, credentials.createInsecure());
  const call = (method: string) =>
    new Promise<ServiceError>((resolve) => {
      const options = { deadline: Date.now() + 700 };
      client.makeUnaryRequest(`/kv.v1.KV/${method}`, asIs, asIs, Buffer.alloc(0), options, (error) => resolve(error!)); // prettier-ignore
    });
  const failures = await Promise.all([call('Put'), call('Get')]);
  const outcomes = failures.map(({ code: status, details, metadata }) => {
    const [trailer] = metadata.get(errorTrailerKey);
    // The client's own deadline may fire first, and then there is no trailer.
    return trailer === undefined
      ? undefined
      : kvErrorFromFailure({ status, details, trailer: trailer as Buffer });
  });
  for (const outcome of outcomes) expect(outcome?.code ?? 'timeout').toBe('timeout');
  expect(timeouts).toHaveLength(2);
  for (const timeoutMs of timeouts) expect(timeoutMs).toBeLessThan(700);
  client.close();
  await listener.close({ drainMs: 0 });
});
