// Watches a store and never closes it. Run by open.test.ts.
import { open } from '@kv/storage';

const store = await open(':memory:');
const forgotten = store.watch({ prefix: '' });
await forgotten.next();

void (async () => {
  // Nothing but this loop keeps the process alive until the second mark, and after unref() not even this loop.
  let marks = 0;
  for await (const { type } of store.watch({ key: 'key' })) {
    if (type !== 'synced' || (marks += 1) !== 2) continue;
    process.stdout.write('waited');
    store.unref();
  }
})();
