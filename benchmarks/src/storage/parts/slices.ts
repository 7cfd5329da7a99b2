import { setTimeout as sleep } from 'node:timers/promises';

import { longestTurnMs } from '../event-loop.js';
import { createKeys } from '../keys.js';
import { createIndexes, createValues } from '../random.js';
import { groupSize } from '../settings.js';
import { openSystem } from '../systems/open-system.js';
import type { Figures, Task } from '../task.js';

/** A turn makes so few writes that their own time does not matter. */
const perTurn = 32;
const turnsInFlight = 16;

/** Measures how long the store blocks the event loop while it grows, while it is overwritten and cleaned, and during a checkpoint. */
export async function measureSlices(task: Task): Promise<Figures> {
  const { keyCount, seconds } = task;
  const keys = createKeys(task.keys, { count: keyCount, groupSize: perTurn });
  const values = createValues(groupSize, task.valueBytes);
  const numbers = new Uint32Array(perTurn);
  const draw = createIndexes(keyCount);
  const system = await openSystem(task.system, task);
  let inFlight = 0;
  const acknowledged = (): void => {
    inFlight -= 1;
  };
  const write = (next: () => number): void => {
    // A real caller waits for its writes. Without this bound the queue would grow, and not the store.
    if (inFlight >= turnsInFlight) return;
    for (let index = 0; index < perTurn; index += 1) numbers[index] = next();
    inFlight += 1;
    system.write(keys.group(numbers), values)?.then(acknowledged, acknowledged);
  };

  let loaded = 0;
  let allLoaded = (): void => undefined;
  const growth = await longestTurnMs(new Promise<void>((resolve) => (allLoaded = resolve)), () => {
    if (loaded >= keyCount) allLoaded();
    else write(() => loaded++ % keyCount);
  });
  const overwriting = await longestTurnMs(sleep(seconds * 1_000), () => write(draw));
  const checkpoint = await longestTurnMs(system.checkpoint!(), () => write(draw));
  await system.close();
  return {
    'while it grows': growth,
    'while it is overwritten': overwriting,
    'during a checkpoint': checkpoint,
  };
}
