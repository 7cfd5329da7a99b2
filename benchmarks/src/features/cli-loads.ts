/** Compares `kv` with a Node script that does the same with ioredis. Each operation is a new process. */
import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { temporaryDirectory } from '../harness/index.js';
import { openClient, openEmptyRedis } from './connections.js';
import { batches, type Data, values } from './inputs.js';
import { loadsOf, type Target } from './table.js';

const printAll =
  'const keys = await redis.keys(words[0]); console.log(JSON.stringify([keys, await redis.mget(keys)]));';
const storeAll = `const { readFileSync } = await import('node:fs');
  const records = readFileSync(words[0], 'utf8').trim().split('\\n').map((line) => JSON.parse(line));
  await redis.mset(records.flatMap(({ key, value }) => [key, value]));`;

export const cliLoads = loadsOf({
  name: 'CLI',
  servers: 'nodes',
  open: async (target: Target) => ({ ...(await openClient(target)), file: recordsPath() }),
  openPeer: async (target: Target) => ({ ...(await openEmptyRedis(target)), file: recordsPath() }),
  features: [
    {
      name: 'get',
      inputs: values,
      stored: 'text',
      kv: (c, n) => runKv(c, 'get', c.keyOf(n)),
      peer: (c, n) => runScript(c, 'console.log(await redis.get(words[0]));', c.keyOf(n)),
    },
    {
      name: 'put',
      inputs: values,
      kv: (c, n) => runKv(c, 'put', c.keyOf(n), c.text),
      peer: (c, n) => runScript(c, 'await redis.set(...words);', c.keyOf(n), c.text),
    },
    {
      name: 'export',
      inputs: batches,
      stored: 'text',
      kv: (c, n) => runKv(c, 'export', '--prefix', c.prefixOf(n)),
      peer: (c, n) => runScript(c, printAll, `${c.prefixOf(n)}*`),
    },
    {
      name: 'import',
      inputs: batches,
      prepare: writeRecords,
      kv: (c) => runKv(c, 'import', c.file),
      preparePeer: writeRecords,
      peer: (c) => runScript(c, storeAll, c.file),
    },
  ],
});

function runKv({ checkout, endpoints }: Target, ...words: string[]): Promise<unknown> {
  return runNode([join(checkout, 'apps/cli/dist/main.js'), '--endpoints', endpoints.join(), ...words]);
}

function runScript({ endpoints }: Target, body: string, ...words: string[]): Promise<unknown> {
  const script = `import { Redis } from 'ioredis';
    const redis = new Redis('redis://${endpoints[0]!}');
    const words = process.argv.slice(1);
    ${body}
    await redis.quit();`;
  return runNode(['--input-type=module', '--eval', script, ...words]);
}

function runNode(words: readonly string[]): Promise<unknown> {
  return promisify(execFile)(process.execPath, words, { cwd: import.meta.dirname });
}

function recordsPath(): string {
  return join(temporaryDirectory(), 'records.ndjson');
}

function writeRecords({ file, keysOf, text }: Data & { readonly file: string }): Promise<void> {
  return writeFile(
    file,
    keysOf(0).map((key) => `${JSON.stringify({ key, value: text })}\n`),
  );
}
