import { setImmediate as nextTurn } from 'node:timers/promises';

import { expect, it, jest } from '@jest/globals';
import { createMemoryFileSystem, createRecordingLogger } from '@kv/testing';

import { openLeadFile } from './lead-file.js';

it('writes a lead again after its write has failed', async () => {
  const fileSystem = createMemoryFileSystem();
  const ports = { fileSystem, logger: createRecordingLogger() };
  const open = async () => openLeadFile({ directory: 'data', names: await fileSystem.list('data') }, ports);
  await fileSystem.makeDirectory('data');
  const file = await open();
  jest.spyOn(fileSystem, 'rename').mockRejectedValueOnce(new Error('the disk has failed'));
  file.keep(20_000);
  await nextTurn();
  file.keep(20_000);
  await file.close();
  expect((await open()).earlierMs).toBe(20_000);
});
