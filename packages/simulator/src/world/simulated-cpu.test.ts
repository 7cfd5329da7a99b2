import { expect, it } from '@jest/globals';

import { SimulatedClock } from './simulated-clock.js';
import { SimulatedCpu, simulatedLoopDelay } from './simulated-cpu.js';
import { createSimulatedProcess } from './simulated-process.js';
import { createSimulatedTimers } from './simulated-timers.js';
import { labels, World } from './world.js';

it('a busy process handles its events late, in the order of an event loop, and reports the delay', async () => {
  const world = new World();
  const cpu = new SimulatedCpu(world);
  const process = createSimulatedProcess('a', cpu);
  const clock = new SimulatedClock(world, { skewMs: 0, rate: 1 }, cpu);
  const timers = createSimulatedTimers(world, { process, clock });
  const loopDelay = simulatedLoopDelay({ clock, timers });
  const startMs = clock.monotonicMs();
  const endsMs: Record<string, number> = {};
  const work = (name: string) => (): void => {
    cpu.spend(100);
    endsMs[name] = clock.monotonicMs() - startMs;
  };

  const cancel = timers.after(3, work('cancelled'));
  timers.after(2, work('timer'));
  world.post(1, { process, label: labels.packet }, work('second'));
  world.post(0, { process, label: labels.packet }, () => {
    work('first')();
    timers.nextTurn(work('immediate'));
    timers.nextTurn(cancel);
  });
  await world.run(() => world.sleep(350));

  expect(endsMs).toEqual({ first: 100, immediate: 200, timer: 300, second: 400 });
  expect(loopDelay.currentMs()).toBe(290);
});
