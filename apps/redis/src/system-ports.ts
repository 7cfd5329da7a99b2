import { randomBytes } from 'node:crypto';
import { inspect } from 'node:util';

import { KvClient } from '@kv/client';

import type { GatewayPorts } from './ports.js';

export function systemPorts(endpoints: string | readonly string[]): GatewayPorts {
  return {
    connect: (security) =>
      new KvClient(endpoints, { ...security, keyEncoding: 'binary', valueEncoding: 'binary' }),
    clock: { nowMs: () => Date.now(), monotonicMs: () => performance.now() },
    randomInteger: () => Number(randomBytes(8).readBigUInt64BE() >> 11n) || 1,
    report: (error) => process.stderr.write(`kv-redis: ${inspect(error)}\n`),
    warn: (message) => process.stderr.write(`kv-redis: ${message}\n`),
  };
}
