import { expect, it } from '@jest/globals';

import { FakeStore, runCli } from './fake-io.js';

const use = (name: string | Buffer, keys: number, bytes: number) => ({
  name: Buffer.from(name),
  keys,
  bytes,
  bytesWithoutExpiry: bytes / 2,
});

function storeWithUsage(): FakeStore {
  const store = new FakeStore();
  store.usage = {
    total: use('', 30, 4_096),
    prefixes: [use('a\n\x1b[2J:', 10, 1_024)],
    keys: [use(Buffer.of(0xff), 1, 512)],
    sampledKeys: 7,
    quotas: [{ member: 'node2', quota: { prefix: 'a', usedBytes: 1_024, bytesMax: 2_048 } }],
    missingMembers: ['node3'],
  };
  return store;
}

it('kv usage prints keys as text, and says that it is a sample and who is missing', async () => {
  expect((await runCli(storeWithUsage(), ['usage'])).stdout.split('\n')).toEqual([
    'PREFIX       KEYS  MEMORY   SHARE  NO EXPIRY',
    '(all)          30  4.0 KiB  100 %  50 %',
    'a\\n\\x1b[2J:    10  1.0 KiB  25 %   50 %',
    '',
    'KEY          MEMORY  EXPIRES',
    'base64:/w==  512 B   no',
    '',
    'QUOTA  USED     LIMIT    FULL  FULLEST ON',
    'a      1.0 KiB  2.0 KiB  50 %  node2',
    '',
    'Each key counts once, without its copies. Prefixes are estimated from a sample of 7 keys.',
    '',
    'Down or too slow: node3. Keys that no other node holds are left out.',
    '',
  ]);
});

const ofFirstLevel = 'Each other prefix of the first level takes at most about 10 B.';
const ofAnyLevel = 'Each other prefix, even within a listed one, takes at most about 20 B.';

it.each([
  ['those within are bounded below the listed prefix', 10, 20, `${ofFirstLevel}\n${ofAnyLevel}`],
  ['one within may be as large as the listed prefix', 10, 1e9, ofFirstLevel],
  ['none within is larger', 10, 10, ofFirstLevel],
  ['the node is older', undefined, 20, ofAnyLevel],
])(
  'kv usage bounds the other prefixes if %s',
  async (_, firstLevelUnlistedBytesMax, unlistedBytesMax, text) => {
    const store = storeWithUsage();
    store.usage = { ...store.usage!, unlistedBytesMax, firstLevelUnlistedBytesMax };
    expect((await runCli(store, ['usage'])).stdout).toContain(`50 %\n\n${text}\n\nKEY`);
  },
);

it('kv usage --json gives a name as text, or as base64 if it is not UTF-8', async () => {
  expect(JSON.parse((await runCli(storeWithUsage(), ['usage', '--json'])).stdout)).toMatchObject({
    prefixes: [{ name: 'a\n\x1b[2J:', keys: 10 }],
    keys: [{ nameBase64: '/w==' }],
    sampledKeys: 7,
  });
});

it('kv top --watch repeats until it is interrupted, and then exits with 0', async () => {
  const interrupt = new AbortController();
  const store = new FakeStore();
  const total = { name: Buffer.alloc(0), readsPerSecond: 1, writesPerSecond: 2 };
  let calls = 0;
  const top = () => {
    if ((calls += 1) === 3) interrupt.abort();
    interrupt.signal.throwIfAborted();
    return Promise.resolve({ total, prefixes: [], keys: [], users: [], missingMembers: [] });
  };
  const { code, stdout } = await runCli(store, ['top', '--watch'], {
    io: { signal: interrupt.signal, connect: (...given) => ({ ...store.connect(...given), top }) },
  });
  expect([code, stdout]).toEqual([0, 'PREFIX  READS/S  WRITES/S\n(all)         1         2\n'.repeat(2)]);
});
