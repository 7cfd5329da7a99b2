import { expect, it } from '@jest/globals';
import {
  createManualClock,
  createManualTimers,
  createMemoryFileSystem,
  createRecordingLogger,
} from '@kv/testing';

import { keepLoaded } from './reloaded-files.js';

it.each([
  ['ENOENT', 'usage'],
  ['ESTALE', 'system'],
])('if opening a file fails with %s, the start fails with the reason %s', async (code, reason) => {
  const fileSystem = {
    ...createMemoryFileSystem(),
    openForRead: () => Promise.reject(Object.assign(new Error('it failed'), { code })),
  };
  const timers = createManualTimers(createManualClock({ nowMs: 0 }));
  const loading = keepLoaded(
    { paths: { '--users': 'users.yaml' }, fileBytesMax: 100, parse: String },
    {
      fileSystem,
      timers,
      logger: createRecordingLogger(),
    },
  );
  await expect(loading).rejects.toMatchObject({ reason, message: expect.stringContaining(code) });
});
