import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import type { CheckRequest } from '@kv/proto';
import { ticking } from '@kv/testing';
import type { Channel } from 'nice-grpc';

import type { Node } from '../src/index.js';
import { channelTo, clientsOf, startGrpcNode } from './grpc-node.js';

let node: Node;
let channel: Channel;
let frozenAtMs: number | undefined;
beforeEach(async () => {
  frozenAtMs = undefined;
  const clock = {
    nowMs: () => ticking.clock.nowMs(),
    monotonicMs: () => frozenAtMs ?? ticking.clock.monotonicMs(),
  };
  ({ node } = await startGrpcNode({}, { clock }));
  channel = channelTo(node);
});
afterEach(async () => {
  channel.close();
  await node.stop();
});

async function* requests(count: number, end?: Promise<void>): AsyncGenerator<CheckRequest> {
  for (let sent = 0; sent < count; sent += 1) yield {};
  await end;
}

describe('the call Check', () => {
  it('answers each request with the facts of the status, and ends with the requests', async () => {
    const { cluster } = clientsOf(channel);
    const { serverTime } = await cluster.status({});
    const answers = [];
    for await (const answer of cluster.check(requests(3))) answers.push(answer);
    expect(answers).toMatchObject(Array(3).fill({ serving: true, sick: false, crowded: undefined }));
    expect(answers[0]!.serverTime).toBeGreaterThanOrEqual(serverTime);
  });

  it('says that the node is crowded after twenty checks in a moment, and not later', async () => {
    const crowdedOf = async (count: number) => {
      const flags = [];
      for await (const { crowded } of clientsOf(channel).cluster.check(requests(count))) flags.push(crowded);
      return flags;
    };
    frozenAtMs = ticking.clock.monotonicMs();
    expect((await crowdedOf(21)).indexOf(true)).toBe(20);
    frozenAtMs = undefined;
    await ticking.sleep(200);
    expect(await crowdedOf(1)).toEqual([undefined]);
  });

  it('is ended by a node that stops', async () => {
    const never = new Promise<void>(() => undefined);
    const answers = clientsOf(channel).cluster.check(requests(1, never))[Symbol.asyncIterator]();
    await answers.next();
    void node.stop();
    await expect(answers.next()).rejects.toThrow('the node is stopping');
  });
});
