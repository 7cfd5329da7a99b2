import { rateOf } from '../../harness/index.js';
import { createKeys } from '../keys.js';
import { createIndexes, createValues } from '../random.js';
import { groupSize } from '../settings.js';
import { openSystem } from '../systems/open-system.js';
import type { Figures, Task } from '../task.js';

const writers = 256;
const warmUpMs = 200;

/** Each writer starts its next write when its last one was acknowledged. */
export async function measureWriters(task: Task): Promise<Figures> {
  const keys = createKeys(task.keys, { count: task.keyCount, groupSize });
  const values = createValues(groupSize, task.valueBytes);
  const next = createIndexes(task.keyCount);
  const system = await openSystem(task.system, task);
  const put = () => system.put(keys.one(next()), values[next() % values.length]!);
  await rateOf(put, { inFlight: writers, forMs: warmUpMs });
  const rate = await rateOf(put, { inFlight: writers, forMs: task.seconds * 1_000 });
  await system.close();
  return { [`thousands of writes a second, by ${writers} writers`]: rate / 1_000 };
}
