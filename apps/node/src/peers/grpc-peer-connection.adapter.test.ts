import { runInThisContext } from 'node:vm';

import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { PingRequest, PingResponse, ScanPartitionRequest, ScanPartitionResponse } from '@kv/proto/internal';
import { KvError } from '@kv/errors';
import { createRecordingLogger, ticking } from '@kv/testing';

import { grpcTransport } from '../system/grpc-transport.adapter.js';
import type { Listener, NodeServices, PeerConnection, ReplicaService } from '../transport.js';

const transport = grpcTransport({
  clock: ticking.clock,
  timers: ticking.timers,
  logger: createRecordingLogger(),
});
const unused = () => Promise.reject(new Error('not called in this test'));
const patient = { timeoutMs: 5_000 };
const asIs = (error: { sent?: boolean }) => error;
const ping = PingRequest.create();

let write: ReplicaService['write'];
let listener: Listener;
let connection: PeerConnection;

function listen(port: number): Promise<Listener> {
  const services = {
    kv: { get: unused, put: unused, delete: unused, ticket: unused, scan: unused },
    cluster: { describe: unused, status: unused },
    replica: {
      write: (...call: Parameters<ReplicaService['write']>) => write(...call),
      repair: unused,
      read: unused,
      scanPartition: () => Promise.resolve(ScanPartitionResponse.create({ records: Buffer.alloc(2 ** 23) })),
      ping: () => Promise.resolve(PingResponse.create()),
      digest: unused,
    },
  } as unknown as NodeServices;
  return transport.listen({ host: '127.0.0.1', port }, services);
}

beforeEach(async () => {
  listener = await listen(0);
  connection = transport.connect(`127.0.0.1:${listener.port}`);
});

afterEach(async () => {
  connection.close();
  await listener.close({ drainMs: 0 });
});

const request = {
  header: undefined,
  records: Buffer.from('r'),
  wantPrevious: Buffer.alloc(0),
  expected: Buffer.alloc(0),
  freeing: [],
};

/** Makes the peer leave writes unanswered, and resolves when the first one arrives. */
function neverAnswer(): Promise<void> {
  return new Promise((arrive) => (write = () => new Promise(() => arrive())));
}

describe('a connection to a peer', () => {
  it('says "not sent" while nobody listens, and is there again soon after somebody does', async () => {
    await connection.ping(ping, patient);
    await listener.close({ drainMs: 0 });
    // Until the connection notices that it is broken, a failed request may have been sent.
    let failure: { sent?: boolean } = { sent: true };
    while (failure.sent === true) failure = await connection.write(request, patient).then(() => ({}), asIs);
    expect(failure).toMatchObject({ name: 'ReplicaUnreachable', sent: false });
    listener = await listen(listener.port);
    let answered = false;
    while (!answered) {
      answered = await connection.ping(ping, patient).then(
        () => true,
        () => ticking.sleep(20).then(() => false),
      );
    }
    expect(answered).toBe(true);
  });

  it('lets a probe overtake pages with large values', async () => {
    const pages = Array.from({ length: 6 }, () =>
      connection.scanPartition(ScanPartitionRequest.create(), { timeoutMs: 60_000 }),
    );
    await Promise.race(pages);
    const probed = connection.ping(ping, { timeoutMs: 60_000 }).then(() => 'probe');
    expect(await Promise.race([pages.at(-1)!.then(() => 'page'), probed])).toBe('probe');
    await Promise.all(pages);
  });

  it('says "sent" of a request that was never answered', async () => {
    const arrival = neverAnswer();
    write = jest.fn(write);
    await connection.ping(ping, patient);
    const call = connection.write(request, { timeoutMs: 200 });
    await expect(call).rejects.toMatchObject({ name: 'ReplicaUnreachable', sent: true });
    await arrival;
    expect(write).toHaveBeenCalledTimes(1);
  });

  it('says "sent" of a request whose connection was lost, and sends it no second time', async () => {
    let arrived = 0;
    write = () => {
      arrived += 1;
      void listener.close({ drainMs: 0 });
      return new Promise(() => undefined);
    };
    await expect(connection.write(request, patient)).rejects.toMatchObject({ sent: true });
    listener = await listen(listener.port);
    await ticking.sleep(200);
    expect(arrived).toBe(1);
  });

  it('brings back the KvError that the peer answered, and of a defect no more than that it was one', async () => {
    write = () =>
      Promise.reject(new KvError('overloaded', 'later', { outcome: 'not-applied', retryAfterMs: 7 }));
    await expect(connection.write(request, patient)).rejects.toMatchObject({
      name: 'KvError',
      code: 'overloaded',
      outcome: 'not-applied',
      retryAfterMs: 7,
      message: 'later',
    });
    write = () => Promise.reject(new Error('the secret path'));
    await expect(connection.write(request, patient)).rejects.toMatchObject({
      code: 'internal',
      outcome: undefined,
      message: expect.not.stringContaining('secret'),
    });
  });

  it('carries many calls at a time without a warning of the process, and ends them all when it is closed', async () => {
    const warnings: string[] = [];
    const note = ({ message }: Error) => void warnings.push(message);
    // Node emits warnings on the real process object, and Jest gives a test only a copy.
    const runtime = runInThisContext('process') as NodeJS.Process;
    runtime.on('warning', note);
    let arrived = 0;
    write = () => {
      arrived += 1;
      return new Promise(() => undefined);
    };
    await connection.ping(ping, patient);
    const calls = Promise.allSettled(Array.from({ length: 50 }, () => connection.write(request, patient)));
    while (arrived < 50) await ticking.sleep(5);
    connection.close();
    expect((await calls).map(({ status }) => status)).toEqual(Array.from({ length: 50 }, () => 'rejected'));
    runtime.off('warning', note);
    expect(warnings).toEqual([]);
  });

  it('ends its calls when it is closed, and begins no other', async () => {
    const arrival = neverAnswer();
    const running = connection.write(request, patient);
    running.catch(() => undefined);
    await arrival;
    connection.close();
    await expect(running).rejects.toMatchObject({ sent: true });
    await expect(connection.ping(ping, patient)).rejects.toMatchObject({ sent: false });
  });
});
