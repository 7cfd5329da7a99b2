import { expect, it } from '@jest/globals';
import { createManualClock } from '@kv/testing';

import type { Replica } from '../messages/replica.js';
import { Pause, pausingReplica } from './pause.js';

const turn = () => new Promise((resolve) => setImmediate(resolve));
const methods = Object.keys(pausingReplica({} as Replica, { hold: (answer) => answer })) as (keyof Replica)[];

it.each(methods)('lets %s work during a pause, and answer only after it', async (method) => {
  const pause = new Pause({ clock: createManualClock() });
  const events: string[] = [];
  const replica = pausingReplica({ [method]: () => events.push('worked') } as unknown as Replica, pause);
  const end = pause.begin();
  void Promise.resolve(replica[method]({} as never)).then(() => events.push('answered'));
  await turn();
  expect(events).toEqual(['worked']);
  end();
  await turn();
  expect(events).toEqual(['worked', 'answered']);
});

it('holds a range that was being read when the pause began', async () => {
  const pause = new Pause({ clock: createManualClock() });
  const page = pausingReplica({ readRange: turn } as unknown as Replica, pause).readRange({} as never);
  pause.begin();
  const held = turn().then(() => 'held');
  expect(await Promise.race([page, held])).toBe('held');
});

it('is not ended by the end of an earlier pause, and counts each once', () => {
  const clock = createManualClock();
  const pause = new Pause({ clock });
  const end = pause.begin();
  clock.advance(7);
  end();
  pause.begin();
  end();
  expect([pause.isOn, pause.totals]).toEqual([true, { count: 1, durationMs: 7 }]);
});
