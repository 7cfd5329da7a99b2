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
])('a file that fails with %s at the start ends it for the reason %s', async (code, reason) => {
  const fileSystem = {
    ...createMemoryFileSystem(),
    openForRead: () => Promise.reject(Object.assign(new Error('it failed'), { code })),
  };
  const timers = createManualTimers(createManualClock({ nowMs: 0 }));
  const loading = keepLoaded({ '--users': 'users.yaml' }, String, {
    fileSystem,
    timers,
    logger: createRecordingLogger(),
  });
  await expect(loading).rejects.toMatchObject({ reason, message: expect.stringContaining(code) });
});
