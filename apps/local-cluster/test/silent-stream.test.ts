/**
 * What the simulator's proxy assumes of `pingStream`, on a real node. The client's time passes only when a
 * test advances it.
 */
import { setTimeout as sleep } from 'node:timers/promises';

import { expect, it } from '@jest/globals';
import { grpcTransport } from '@kv/client';
import type { KvError } from '@kv/errors';
import { Operation } from '@kv/proto';
import { createManualClock, createManualTimers } from '@kv/testing';

import { silence, startRelay } from '../../../packages/streams/test/relay.js';
import { startInProcess } from './node-in-process.js';
import { createStage } from './stage.js';

const stage = createStage();

async function until(holds: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await holds())) await sleep(5);
}

async function setUp({ tcpFrames = false } = {}) {
  const node = await startInProcess(stage, { httpPort: 0 });
  await node.serving();
  const proxy = await startRelay(node.port);
  stage.atEnd(() => proxy.close());
  const clock = createManualClock();
  const timers = createManualTimers(clock);
  const connection = grpcTransport({ tcpFrames }, { clock, timers }).connect(`127.0.0.1:${proxy.port}`);
  stage.atEnd(() => connection.close());
  const get = () =>
    new Promise<KvError | 'answered'>((resolve) => {
      const sink = { onResult: () => resolve('answered'), onResultsEnd() {}, onFailure: resolve };
      connection.exchange([Operation.create({ get: { key: Buffer.from('k') } })], sink);
    });
  const metrics = async () => (await fetch(`http://127.0.0.1:${node.httpPort!}/metrics`)).text();
  await get();
  return { proxy, timers, connection, get, metrics };
}

it('gets its ping answered by a node, which counts no request for it', async () => {
  const { connection, metrics } = await setUp();
  const counts = async () => (await metrics()).match(/^kv_call_(errors_total|\w+_count).*/gm);
  const before = await counts();
  const ping = connection.pingStream!();
  expect(ping.isAnswered).toBe(false);
  await until(() => ping.isAnswered);
  expect(before).not.toBeNull();
  expect(await counts()).toEqual(before);
});

it('keeps one stream open, however many spares it has tried', async () => {
  const { connection, get, metrics } = await setUp();
  const heldBytes = async () => Number(/^kv_connection_bytes (\d+)/m.exec(await metrics())![1]);
  const ping = connection.pingStream!();
  for (let spares = 0; spares < 5; spares += 1) {
    ping.openSpare(() => undefined);
    await new Promise<void>((resolve) => ping.openSpare(resolve));
  }
  // A client's first stream is not counted.
  expect(await heldBytes()).toBeGreaterThan(0);
  ping.changeOver();
  ping.close();
  await until(async () => (await heldBytes()) === 0);
  expect(await get()).toBe('answered');
});

it('keeps one connection, however many it has tried, and sends later calls on that one', async () => {
  const { proxy, connection, get } = await setUp();
  const openIndexes = () => proxy.connections.flatMap(({ requests }, n) => (requests.from.readable ? n : []));
  const ping = connection.pingStream!();
  for (let spares = 0; spares < 3; spares += 1)
    await new Promise((onResult) =>
      ping.askSpare!([Operation.create()], { onResult, onResultsEnd() {}, onFailure() {} }),
    );
  ping.changeOver();
  ping.close();
  await until(() => openIndexes().length === 1);
  expect(await get()).toBe('answered');
  await connection.status({}, new AbortController());
  expect(openIndexes()).toEqual([3]);
});

it.each([false, true])('leaves a silent TCP connection, with tcpFrames: %s', async (tcpFrames) => {
  const { proxy, timers, connection, get } = await setUp({ tcpFrames });
  do await get();
  while (tcpFrames && proxy.connections.length < 2);
  proxy.connections.forEach(silence);
  const lost = get();
  const ping = connection.pingStream!();
  ping.openSpare(() => undefined);
  timers.advance(1_000);
  await new Promise<void>((resolve) => ping.openSpare(resolve));
  expect(ping.isAnswered).toBe(false);
  ping.changeOver();
  ping.close();
  expect(await lost).toMatchObject({ code: 'unavailable', outcome: 'unknown' });
  expect(await get()).toBe('answered');
});
