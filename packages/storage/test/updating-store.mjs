// Updates a store and never closes it. Run by open.test.ts.
import { open } from '@kv/storage';

const store = (await open(':memory:')).unref();
await store.update('key', () => Promise.resolve('value'), { timeoutMs: 600_000 });
await store
  .update('key', () => new Promise(() => undefined), { timeoutMs: 50 })
  .catch((error) => process.stdout.write(error.code));
