/** Gives each test a real directory as its destination, and a fake cluster whose clocks and origin it can set. */
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { afterEach, beforeEach } from '@jest/globals';
import type { Version } from '@kv/client';

import { type CliClient, systemIo } from '../src/index.js';
import { FakeStore, runCli } from './fake-io.js';

export const dayMs = 86_400_000;
export const version = { timestamp: 1, node: 1 } as Version;
export const { createFile } = systemIo(new AbortController().signal);
export let directory: string;
export let source: FakeStore;
export let startMs: number;
export let changes: Partial<CliClient>;
/** `aheadMs` is how far the nodes' wall clocks are ahead of the clock of the command. */
export let nodes: { aheadMs: number; leadMs: number; origin: object | undefined };

export const originOf = (id: string, incarnation = 1) => ({ directories: [{ member: 1, incarnation, id }] });

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'kv-destination-'));
  source = new FakeStore();
  startMs = source.nowMs;
  changes = {};
  nodes = { aheadMs: 0, leadMs: 0, origin: originOf('aa') };
});
afterEach(() => rm(directory, { recursive: true }));

export const iso = (afterMs: number): string => new Date(startMs + afterMs).toISOString();
export const filesOf = async (kind: string) =>
  (await readdir(directory)).filter((name) => name.startsWith(kind)).sort();
export const clusterMs = () => source.nowMs + nodes.aheadMs + nodes.leadMs;
export const store = (key: string, value: string) =>
  void source.entries.set(key, { value: Buffer.from(value), version, expiresAtMs: undefined });

export function backUp(words: string[] = [], io = {}, destination = directory) {
  const connect: FakeStore['connect'] = (...given) => {
    const client = source.connect(...given);
    async function* exportNow() {
      for await (const page of client.export!({})) yield { ...page, momentMs: clusterMs() };
    }
    const answer = () => ({
      ...source.description,
      ...nodes,
      serving: true,
      serverTimeMs: clusterMs(),
    });
    const ask = () => Promise.resolve(answer() as never);
    return { ...client, export: exportNow, status: ask, vitals: ask, ...changes };
  };
  return runCli(source, ['backup', destination, ...words], { io: { createFile, connect, ...io } });
}

export async function restore(...words: string[]) {
  const target = new FakeStore();
  const result = await runCli(target, ['import', directory, ...words]);
  const entries = Object.fromEntries([...target.entries].map(([key, { value }]) => [key, String(value)]));
  return { ...result, entries, puts: target.puts.length };
}

export const list = async () =>
  JSON.parse((await runCli(source, ['backup', 'list', directory, '--json'])).stdout) as Record<
    string,
    object[]
  >;

/** Makes one backup on each of these days, and returns the result of the last. */
export async function backUpOn(days: number[], words: string[] = []) {
  const results = [];
  for (const day of days) {
    source.nowMs = startMs + day * dayMs;
    results.push(await backUp(words));
  }
  return results.at(-1)!;
}

export async function daysKept(): Promise<number[]> {
  const exports = (await list())['exports'] as { moment: string }[];
  return exports.map(({ moment }) => (Date.parse(moment) - startMs) / dayMs);
}
