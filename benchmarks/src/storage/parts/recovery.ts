import { createKeys } from '../keys.js';
import { createPipeline } from '../pipeline.js';
import { createValues } from '../random.js';
import { groupSize, groupsInFlight } from '../settings.js';
import { openSystem } from '../systems/open-system.js';
import type { Figures, Task } from '../task.js';

/** Times the opening of a store that another process has filled. Its files are in the page cache. */
export async function measureRecovery(task: Task): Promise<Figures> {
  const startMs = performance.now();
  const system = await openSystem(task.system, task);
  const elapsedMs = performance.now() - startMs;
  const sum = await system.read([
    createKeys(task.keys, { count: task.keyCount, groupSize }).one(task.keyCount - 1),
  ]);
  await system.close();
  if (Number.isNaN(sum)) throw new Error('the last record is missing');
  return { 'millions of records a second': task.keyCount / elapsedMs / 1_000 };
}

/** Writes every key once, and closes the store. */
export async function fill(task: Task, { takesCheckpoint = false } = {}): Promise<Figures> {
  const keys = createKeys(task.keys, { count: task.keyCount, groupSize });
  const values = createValues(groupSize, task.valueBytes);
  const system = await openSystem(task.system, task);
  const pipeline = createPipeline(groupsInFlight);
  for (let from = 0; from < task.keyCount; from += groupSize) {
    const length = Math.min(groupSize, task.keyCount - from);
    const numbers = Uint32Array.from({ length }, (_, index) => from + index);
    await pipeline.add(system.write(keys.group(numbers), values));
  }
  await pipeline.drained();
  if (takesCheckpoint) await system.checkpoint!();
  await system.close();
  return {};
}
