import { mkdtemp, rm, statfs } from 'node:fs/promises';
import { join } from 'node:path';

import { createStage, type Stage } from './stage.js';

const memoryPath = '/dev/shm';
/** A container has only 64 MiB there by default. */
const freeBytesMin = 2 * 1024 ** 3;

/**
 * Creates a stage whose directories are in memory, if the machine has room there. It is for tests in which no update may fail. Other
 * tests can stall the disk, and a node whose disk is slow is rightly taken for sick (rule 59).
 */
export function createMemoryStage(): Stage {
  const stage = createStage();
  const onDisk = stage.directory.bind(stage);
  stage.directory = async () => {
    const { bavail, bsize } = await statfs(memoryPath).catch(() => ({ bavail: 0, bsize: 0 }));
    if (bavail * bsize < freeBytesMin || process.env['KV_TEST_KEEP'] !== undefined) return onDisk();
    const path = await mkdtemp(join(memoryPath, 'kv-e2e-'));
    stage.atEnd(() => rm(path, { recursive: true }));
    return path;
  };
  return stage;
}
