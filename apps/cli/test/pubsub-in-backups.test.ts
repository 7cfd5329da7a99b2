import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';

import { beforeEach, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';

import { systemIo } from '../src/index.js';
import { ExportSource } from '../src/records/export-source.js';
import { backUp, directory, filesOf, source, store } from './backup-stage.js';
import { runCli } from './fake-io.js';
import { follow } from './follower-stage.js';

const message = '__kv-redis-pubsub__:/batch/gateway/1';
const ordinary = '__kv-redis-pubsub__';

beforeEach(() => {
  store(message, 'private');
  store(ordinary, 'kept');
});

async function storedText(kind: 'export' | 'changes'): Promise<string> {
  const files = await Promise.all((await filesOf(kind)).map((name) => readFile(join(directory, name))));
  return gunzipSync(Buffer.concat(files)).toString();
}

function expectOnlyOrdinaryKey(text: string): void {
  expect(text.match(/(?<="key":")[^"]*/g)).toEqual([ordinary]);
}

it('kv export leaves out the messages of pub/sub', async () => {
  expectOnlyOrdinaryKey((await runCli(source, ['export'])).stdout);
});

it('an export that goes on as a scan leaves them out too', async () => {
  const refuse = (): never => {
    throw new KvError('unavailable', 'the members of the cluster are changing');
  };
  const client = { ...source.connect([], {}), export: refuse };
  const { signal } = new AbortController();
  const scan = new ExportSource(
    { prefix: undefined, isConsistent: false },
    { client, io: systemIo(signal), signal },
  );
  const keys: string[] = [];
  for await (const entries of scan.pages())
    keys.push(...entries.map(({ key }) => Buffer.from(key).toString()));
  expect(keys).toEqual([ordinary]);
});

it('kv backup leaves them out of its exports', async () => {
  await backUp();
  expectOnlyOrdinaryKey(await storedText('export'));
});

it('a continuous backup stores neither a message nor its expiry', async () => {
  const follower = follow();
  await follower.put(message, 'private');
  await follower.put(ordinary, 'kept');
  await follower.gone(message);
  await follower.mark(0);
  await follower.stop();
  expectOnlyOrdinaryKey(await storedText('changes'));
});
