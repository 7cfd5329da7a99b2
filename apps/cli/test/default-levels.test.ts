import { expect, it } from '@jest/globals';

import { backUp, directory, store } from './backup-stage.js';
import { FakeStore, runCli } from './fake-io.js';

/** Returns the level of each write. It is undefined where the client chooses, which then writes at LINEARIZABLE. */
async function levelsOf(argv: string[], stdin = '') {
  const target = new FakeStore();
  expect(await runCli(target, argv, { stdin })).toMatchObject({ code: 0 });
  return [...target.puts, ...target.deletes].map(
    ({ options }) => ({ ...target.connected[0]!.options, ...options }).consistency,
  );
}

/** A record of this size is too large for a group, so it is written alone. */
const large = 'v'.repeat(5_000);

it.each(['put k v', 'delete k'])('kv %s leaves the level to the client unless it names one', async (line) => {
  expect(await levelsOf(line.split(' '))).toEqual([undefined]);
  expect(await levelsOf([...line.split(' '), '--consistency', 'quorum'])).toEqual(['quorum']);
});

it('kv import writes a large record and a tombstone at QUORUM unless it names a level', async () => {
  const stdin = `{"key":"a","value":"${large}"}\n{"key":"b","tombstone":true}\n`;
  expect(await levelsOf(['import', '--consistency', 'one'], stdin)).toEqual(['one', 'one']);
  expect(new Set(await levelsOf(['import'], stdin))).toEqual(new Set(['quorum']));
});

it('the restore of a backup writes a large record at QUORUM', async () => {
  store('a', large);
  await backUp();
  expect(await levelsOf(['import', directory])).toEqual(['quorum']);
});
