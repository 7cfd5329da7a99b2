import { readFile } from 'node:fs/promises';

import { createKeys, keyBytes } from '../keys.js';
import { createPipeline } from '../pipeline.js';
import { createIndexes, createValues } from '../random.js';
import { groupSize, groupsInFlight } from '../settings.js';
import { openSystem } from '../systems/open-system.js';
import type { Figures, Task } from '../task.js';
import { fill } from './recovery.js';

const overwritesPerKey = 5;

/**
 * Overwrites random keys, and counts the bytes that reach the disk until the store is closed. That includes compactions and
 * checkpoints. The result is NaN on systems other than Linux.
 */
export async function measureAmplification(task: Task): Promise<Figures> {
  await fill(task);
  const keys = createKeys(task.keys, { count: task.keyCount, groupSize });
  const values = createValues(groupSize, task.valueBytes);
  const next = createIndexes(task.keyCount);
  const numbers = new Uint32Array(groupSize);
  const system = await openSystem(task.system, task);
  const pipeline = createPipeline(groupsInFlight);
  const before = await bytesSentToDisk();
  const endMs = performance.now() + task.seconds * 1000;
  let written = 0;
  while (written < task.keyCount * overwritesPerKey && performance.now() < endMs) {
    for (let index = 0; index < numbers.length; index += 1) numbers[index] = next();
    await pipeline.add(system.write(keys.group(numbers), values));
    written += groupSize;
  }
  await pipeline.drained();
  await system.close();
  const sent = (await bytesSentToDisk()) - before;
  return {
    'bytes written to the disk for each byte that is overwritten':
      sent / (written * (keyBytes + task.valueBytes)),
  };
}

async function bytesSentToDisk(): Promise<number> {
  const text = await readFile('/proc/self/io', 'utf8').catch(() => '');
  const [, bytes] = /^write_bytes: (\d+)$/m.exec(text) ?? [];
  return bytes === undefined ? NaN : Number(bytes);
}
