// Ignores the promises of writes that fail, and prints the number of unhandled rejections. Run by open.test.ts.
import { rmSync } from 'node:fs';

import { open } from '@kv/storage';

const [, , directory, failure] = process.argv;
let rejections = 0;
process.on('unhandledRejection', () => (rejections += 1));
process.on('exit', () => process.stdout.write(String(rejections)));

const store = await open(directory);
if (failure === 'refusal') await store.close();
else rmSync(directory, { recursive: true });

const writes = [
  () => store.put('a', '1'),
  () => store.put('b', '1'),
  () => store.put('c', '1', { ifAbsent: true }),
  () => store.delete('d'),
  () => store.batch([{ type: 'put', key: 'e', value: '1' }]),
  () => store.increment('f'),
  () => store.update('g', () => '1'),
  () => store.touch('a', { keepTtl: false }),
  () => store.commit({ writes: [{ type: 'put', key: 'h', value: '1' }] }),
  () => store.transaction((tx) => tx.put('i', '1')),
  () => store.namespace('j').typed().put('k', 1),
  () => store.clear({ prefix: 'b' }),
];
for (const write of writes) void write();
// A failure that is handled must not be reported.
for (const write of writes) write().catch(() => undefined);
