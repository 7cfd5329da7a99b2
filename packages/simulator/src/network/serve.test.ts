import { expect, it } from '@jest/globals';
import type { NodeServices } from '@kv/node';
import { StatusResponse } from '@kv/proto';

import type { Cpu } from '../world/simulated-process.js';
import type { IncomingCall } from './rpc.js';
import { pathOf, serve } from './serve.js';

function statusOf(version: string, cpu: Cpu | undefined): Promise<Uint8Array> {
  const cluster = { status: () => Promise.resolve(StatusResponse.create({ version })) };
  const handle = serve({ cluster } as unknown as NodeServices, { cpu, onAnswered: () => undefined });
  const call = { method: pathOf('cluster', 'status'), request: new Uint8Array(0) };
  return new Promise((reply) => handle({ ...call, reply } as unknown as IncomingCall));
}

it("sends the same status in every release if bytes cost CPU time, and otherwise the release's version", async () => {
  const cpu = { spend: () => undefined } as unknown as Cpu;
  expect(await statusOf('0.10.0', cpu)).toEqual(await statusOf('0.9.0', cpu));
  expect(StatusResponse.decode(await statusOf('0.10.0', undefined)).version).toBe('0.10.0');
});
