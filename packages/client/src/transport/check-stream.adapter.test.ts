import { describe, expect, it } from '@jest/globals';
import { type CheckRequest, CheckResponse, ClusterDefinition } from '@kv/proto';
import { createServer, ServerError, Status } from 'nice-grpc';

import { cleanups, serve, status, tickingPorts } from '../../test/grpc-node.js';

const call = { signal: new AbortController().signal };

function checkerOf(endpoint: string) {
  const connection = tickingPorts.transport.connect(endpoint);
  cleanups.push(() => connection.close());
  return (request: CheckRequest = {}) => connection.check!(request, call);
}

async function serveChecks(check: (requests: AsyncIterable<CheckRequest>) => AsyncIterable<CheckResponse>) {
  const server = createServer();
  const { methods } = ClusterDefinition;
  server.add(
    { ...ClusterDefinition, methods: { check: methods.check, status: methods.status } },
    { check, status: () => Promise.resolve(status) },
  );
  cleanups.push(() => server.forceShutdown());
  return checkerOf(`127.0.0.1:${await server.listen('127.0.0.1:0')}`);
}

describe('checks', () => {
  it('share one stream, and each gets its own answer', async () => {
    let streams = 0;
    const check = await serveChecks(async function* (requests) {
      streams += 1;
      for await (const { probe } of requests) yield CheckResponse.create({ serving: probe === true });
    });
    const answers = await Promise.all([check({ probe: true }), check(), check({ probe: true })]);
    expect([...answers, await check()].map(({ serving }) => serving)).toEqual([true, false, true, false]);
    expect(streams).toBe(1);
  });

  it('fail when their stream fails, and the next check opens a new stream', async () => {
    let streams = 0;
    const check = await serveChecks(async function* (requests) {
      if (streams++ === 0) throw new ServerError(Status.UNAVAILABLE, 'the proxy is restarting');
      for await (const { probe } of requests) yield CheckResponse.create({ serving: probe === true });
    });
    await expect(check()).rejects.toMatchObject({ code: 'unavailable' });
    expect(await check({ probe: true })).toMatchObject({ serving: true });
  });

  it('fall back to a status call if the node does not serve the stream', async () => {
    const check = checkerOf((await serve({})).endpoint);
    expect([await check(), await check()]).toMatchObject([status, status]);
  });

  it('fall back to a status call if a proxy forbids the stream, and do not try it again', async () => {
    let streams = 0;
    const check = await serveChecks(() => {
      streams += 1;
      throw new ServerError(Status.PERMISSION_DENIED, 'this path is not allowed');
    });
    expect([await check(), await check()]).toMatchObject([status, status]);
    expect(streams).toBe(1);
  });
});
