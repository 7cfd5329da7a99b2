import { expect, it } from '@jest/globals';

import { Queue, queueNames, RateLimitError } from '../src/index.js';
import { embeddedQueue } from './embedded.js';

const unknown = { colour: 'red' } as never;
const refusal = {
  code: 'invalid-argument',
  message: expect.stringContaining('colour: there is no such option'),
};

/** The arguments that come before the options. */
const argumentsOf: Record<keyof Queue, unknown[]> = {
  add: [1],
  addMany: [[{ data: 1 }]],
  in: [{}],
  repeat: ['id', { cron: '* * * * *' }, 1],
  schedules: [],
  cancel: ['id'],
  removeGroup: ['acme'],
  get: ['id'],
  result: ['id'],
  jobs: [],
  pause: [],
  resume: [],
  work: [() => undefined],
  stats: [],
  counts: [],
  dead: [],
  retryDead: ['key'],
  removeDead: ['key'],
};

it.each(Object.entries(argumentsOf))(
  '%s refuses an unknown option, and writes nothing',
  async (name, given) => {
    const { queue, store } = await embeddedQueue();
    const call = async () => {
      const result = Reflect.apply(queue[name as keyof Queue], queue, [...given, unknown]) as object;
      return Symbol.asyncIterator in result
        ? await Array.fromAsync(result as AsyncIterable<unknown>)
        : result;
    };
    await expect(call()).rejects.toMatchObject(refusal);
    expect(await Array.fromAsync(store.keys())).toEqual([]);
  },
);

it('the constructors, queueNames and close refuse an unknown option', async () => {
  const { queue, store } = await embeddedQueue();
  expect(() => new Queue(store, 'mail', unknown)).toThrow('colour');
  expect(() => new RateLimitError(1, unknown)).toThrow('colour');
  expect(new RateLimitError(1, new Error('too many requests')).delayMs).toBe(1);
  await expect(queueNames(store, unknown).next()).rejects.toMatchObject(refusal);
  await expect(queue.work(() => undefined).close(unknown)).rejects.toMatchObject(refusal);
});

it("a job's progress and complete refuse an unknown option", async () => {
  const { queue } = await embeddedQueue();
  await queue.add(1);
  const results = await new Promise((resolve) => {
    queue.work(
      (_, { progress, complete }) => {
        const calls = [progress, complete].map(
          (call) => Reflect.apply(call, undefined, [() => 1, unknown]) as unknown,
        );
        resolve(Promise.allSettled(calls));
      },
      { onError: () => undefined },
    );
  });
  expect(results).toMatchObject([{ reason: refusal }, { reason: refusal }]);
});

it('a method without options can be given to map', async () => {
  const { queue } = await embeddedQueue();
  await queue.add(1, { id: 'a' });
  expect(await Promise.all(['a', 'b'].map(queue.cancel.bind(queue)))).toEqual([true, false]);
});
