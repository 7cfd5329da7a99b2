/** The default limits of a node hold together, as LIMITS and INTERNAL-LIMITS list them. */
import { readFileSync } from 'node:fs';

import { expect, it } from '@jest/globals';
import { grpcTransport } from '@kv/client';
import { parse } from 'yaml';

import { readDeployFile } from './deploy/deploy-files.js';
import { startInProcess } from './node-in-process.js';
import { createStage } from './stage.js';

const stage = createStage();
const readPage = (path: string) => readFileSync(new URL(`../../../docs/${path}`, import.meta.url), 'utf8');
const pages = readPage('LIMITS.md') + readPage('internals/INTERNAL-LIMITS.md');
const units: Record<string, number> = { KiB: 2 ** 10, MiB: 2 ** 20, '%': 0.01 };

function limit(name: string): number {
  const [, figure, unit] = new RegExp(`\\| \`${name}\` +\\| ([\\d,.]+) (\\S*)`).exec(pages)!;
  return Number(figure!.replaceAll(',', '')) * (units[unit!] ?? 1);
}

it('leaves room for the largest value beside as many quiet clients as a node admits', async () => {
  const node = await startInProcess(stage, { httpPort: 0 });
  await node.serving();
  const clients = 4;
  for (let client = 0; client < clients; client += 1) {
    const connection = grpcTransport({ token: 't'.repeat(200) }).connect(node.address);
    stage.atEnd(() => connection.close());
    await connection.check!({}, { signal: new AbortController().signal });
    await new Promise((resolve, reject) => {
      const get = { id: 0, get: { key: Buffer.from('k') } };
      connection.exchange([get as never], { onResult: resolve, onResultsEnd() {}, onFailure: reject });
    });
  }

  const metrics = await (await fetch(`http://127.0.0.1:${node.httpPort!}/metrics`)).text();
  const eachBytes = Number(/^kv_connection_bytes (\d+)/m.exec(metrics)![1]) / clients;
  expect(eachBytes).toBeGreaterThan(0);
  const crowdBytes = eachBytes * limit('connectionsMaxDefault');
  expect(crowdBytes + 4 * limit('valueBytesMax')).toBeLessThan(0.75 * limit('connectionBytesMax'));
});

it('fits all that it counts for its clients into the memory of the chart, beside a full store', () => {
  const { resources } = parse(readDeployFile('helm/kv/values.yaml')) as {
    resources: { limits: { memory: `${number}Gi` } };
  };
  const freeBytes = Number.parseFloat(resources.limits.memory) * 2 ** 30 * (1 - limit('memoryShareDefault'));
  const allowedBytes = limit('connectionsMaxDefault') * limit('clientAllowanceBytes');
  expect(allowedBytes + limit('connectionBytesMax') + limit('answerBytesMax')).toBeLessThan(freeBytes);
});
