import { describe, expect, it } from '@jest/globals';
import { timestampOf } from '@kv/hlc';
import { createMemoryFileSystem, type MemoryFileSystem } from '@kv/testing';

import { open } from '../src/embedded/open.js';
import { inspectDirectory } from '../src/inspect/inspect-directory.js';
import { readIntent } from '../src/record/intent.js';
import { type RecordView, viewRecords } from '../src/record/record.js';
import { isStatusKey, statusKeyOf } from '../src/record/status-key.js';
import { systemTimers } from '../src/system/system-ports.adapter.js';
import { bytesOf, directory, epochMs, openOn, read, recordOf, textOf } from './engine-harness.js';
import { entryOf, idOf, intentOf, statusOf } from './intent-harness.js';

const options = { partitions: 1 };

async function holding(...records: readonly Uint8Array[]) {
  const disk = createMemoryFileSystem();
  const { engine } = await openOn(disk, options);
  await engine.allowTransactions();
  expect([...engine.apply(Buffer.concat(records))]).toMatchObject(records.map(() => ({ kind: 'stored' })));
  await engine.durable(engine.appended);
  return { engine, disk };
}

describe('a record with an intent', () => {
  it('neither expires nor is purged, whatever its entries', async () => {
    const intents = {
      expired: intentOf('expired', { before: entryOf('old', 1, epochMs), after: entryOf('new', 3, epochMs) }),
      deleted: intentOf('deleted', { before: entryOf(undefined, 1), after: entryOf(undefined, 3) }),
    };
    const plain = recordOf({ key: 'plain', value: 'v', order: 1, expiresAtMs: epochMs });
    const { engine, disk } = await holding(intents.expired, intents.deleted, plain);
    const floor = timestampOf(epochMs + 1_000);
    engine.dropExpired(epochMs + 1_000);
    await engine.purging.enter(floor);
    engine.purging.purge(0, floor);
    await engine.purging.flush();
    await engine.snapshot();
    for (const each of [engine, (await openOn(disk.crash(), options)).engine]) {
      expect(read(each, 'plain')).toBeUndefined();
      for (const [key, bytes] of Object.entries(intents))
        expect(each.get(bytesOf(key))!.record.bytes).toEqual(bytes);
    }
  });

  it('stays whole in a page without values, so that its reader can tell whether the key exists', async () => {
    const large = 'x'.repeat(10_000);
    const before = entryOf(undefined, 1);
    const { engine } = await holding(
      intentOf('a', { before, after: entryOf(large, 3) }),
      recordOf({ key: 'b', value: large, order: 1 }),
    );
    const page = await engine.readRange({}, { recordsMax: 9, bytesMax: 99_999, omitValues: true });
    const [prepared, plain] = viewRecords(page!.records);
    expect([prepared!.hasIntent, readIntent(prepared!).before, plain!.value.length]).toEqual([
      true,
      before,
      0,
    ]);
  });
});

describe('intents and committed statuses', () => {
  const records = [intentOf('a'), statusOf(idOf(2), 'committed'), statusOf(idOf(4), 'closed')];

  it('count as unsettled until they are replaced, and no status counts as a key', async () => {
    const { engine, disk } = await holding(...records);
    for (const each of [engine, (await openOn(disk.crash(), options)).engine])
      expect(each.stats()).toMatchObject({ keys: 1, unsettled: 2 });
    engine.apply(recordOf({ key: 'a', value: 'new', order: 10, renews: 3 }));
    expect(engine.stats()).toMatchObject({ keys: 1, unsettled: 1 });
  });

  it('are the leftovers of a purge round once they lie below its floor', async () => {
    const recent = intentOf('recent', { after: entryOf('new', 2_000 * 4_096) });
    const { engine } = await holding(...records, recent, recordOf({ key: 'plain', value: 'v', order: 1 }));
    const { leftovers } = await engine.purging.enter(timestampOf(epochMs + 1_000));
    expect(leftovers.map(textOf).sort()).toEqual(['a', textOf(statusKeyOf(idOf(2)))]);
  });
});

describe('a directory with transactions, read offline', () => {
  const inspect = (fileSystem: MemoryFileSystem) =>
    inspectDirectory(directory, { fileSystem, timers: systemTimers() });
  const lineOf = ({ key, value, tombstone }: RecordView) =>
    `${textOf(key)}: ${tombstone ? 'absent' : textOf(value)}`;
  const records = [
    intentOf('committed', { id: idOf(2) }),
    intentOf('committed delete', { id: idOf(2), after: entryOf(undefined, 3) }),
    statusOf(idOf(2), 'committed'),
    intentOf('closed', { id: idOf(4) }),
    statusOf(idOf(4), 'closed'),
    intentOf('open', { id: idOf(5), before: entryOf(undefined, 1) }),
  ];

  it('has each intent resolved by its status, and shows no status', async () => {
    const { disk } = await holding(...records);
    expect([...(await inspect(disk.crash())).entries()].map(lineOf).sort()).toEqual([
      'closed: old',
      'committed delete: absent',
      'committed: new',
      'open: absent',
    ]);
  });

  it('shows the old entry of each intent in its log, and no status', async () => {
    const { disk } = await holding(...records);
    const logged = [];
    for await (const { record } of (await inspect(disk.crash())).records()) logged.push(lineOf(record));
    expect(logged).toEqual(['committed: old', 'committed delete: old', 'closed: old', 'open: absent']);
  });

  it("keeps an embedded store's key that looks like a status", async () => {
    const fileSystem = createMemoryFileSystem();
    const store = await open(directory, { keyEncoding: 'view', keyBytesMax: 2_000 }, { fileSystem });
    await store.put(statusKeyOf(idOf(2)), 'mine');
    expect(store.stats()).toMatchObject({ keys: 1, unsettled: 0 });
    await store.close();
    const found = await inspect(fileSystem);
    const shown = [...found.entries()];
    for await (const { record } of found.records()) shown.push(record);
    expect(shown.map(({ key }) => isStatusKey(key))).toEqual([true, true]);
  });
});
