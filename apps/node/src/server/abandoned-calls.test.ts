import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { KvError } from '@kv/errors';
import { ClusterDefinition } from '@kv/proto';
import { createRecordingLogger, ticking } from '@kv/testing';
import { createChannel, createClient } from 'nice-grpc';

import { grpcTransport } from '../system/grpc-transport.adapter.js';
import type { ClusterService, NodeServices } from '../transport.js';

const abortedCalls = 20;

afterEach(() => {
  jest.restoreAllMocks();
});

/** Aborts the calls once they have all arrived. Each handler then fails with the error that `failure` returns. */
async function abortCalls(failure: () => Error) {
  const warnings = jest.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  const logger = createRecordingLogger();
  const aborts = Array.from({ length: abortedCalls }, () => new AbortController());
  let arrived = 0;
  let failed = 0;
  const status: ClusterService['status'] = (_, { signal }) =>
    new Promise((_resolve, reject) => {
      signal.addEventListener('abort', () => {
        reject(failure());
        failed += 1;
      });
      arrived += 1;
      if (arrived === abortedCalls) for (const abort of aborts) abort.abort();
    });
  const transport = grpcTransport({ clock: ticking.clock, timers: ticking.timers, logger });
  const services = { kv: {}, cluster: { status }, replica: {} } as unknown as NodeServices;
  const listener = await transport.listen({ host: '127.0.0.1', port: 0 }, services);
  const channel = createChannel(`127.0.0.1:${listener.port}`);
  const cluster = createClient(ClusterDefinition, channel);
  const calls = aborts.map(({ signal }) => cluster.status({}, { signal }));
  const outcomes = await Promise.allSettled(calls);
  expect(outcomes.map(({ status }) => status)).toEqual(outcomes.map(() => 'rejected'));
  while (failed < abortedCalls) await ticking.sleep(5);
  await ticking.sleep(20); // The servers of these calls end in later turns.
  channel.close();
  await listener.close({ drainMs: 0 });
  return { warnings, logger };
}

describe('calls whose caller is gone', () => {
  it('leave no warning of the process, and none in the log', async () => {
    const { warnings, logger } = await abortCalls(
      () => new KvError('timeout', 'given up', { outcome: 'unknown' }),
    );
    expect(warnings).not.toHaveBeenCalled();
    expect([...logger.messages('warn'), ...logger.messages('error')]).toEqual([]);
  });

  it('may fail as aborted', async () => {
    const { warnings, logger } = await abortCalls(() => Object.assign(new Error(), { name: 'AbortError' }));
    expect(warnings).not.toHaveBeenCalled();
    expect(logger.messages('error')).toEqual([]);
  });

  it('do not hide a defect: the log has it', async () => {
    const { warnings, logger } = await abortCalls(() => new TypeError('a defect'));
    expect(warnings).not.toHaveBeenCalled();
    expect(logger.messages('error')).toHaveLength(abortedCalls);
  });
});
