/** No call ignores an option. The methods are found by reflection, so a new one fails here until it refuses unknown options. */
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { KvClient, type KvError, type Namespace } from '@kv/client';
import { createLocalNode, startLocalCluster } from '@kv/local-cluster';
import { createNode } from '@kv/node';
import { Queue, queueNames } from '@kv/queue';
import { simulate, testCluster, type TestCluster } from '@kv/simulator';
import { type KvStore, open } from '@kv/storage';

import { methodsOf } from './methods-of.js';
import { simulated } from './simulated.js';

let cluster: TestCluster;
let client: KvClient;
let store: KvStore;
beforeEach(async () => {
  cluster = await testCluster({ nodes: 1, time: 'ticking' });
  client = cluster.client();
  store = await open(':memory:');
});
afterEach(() => Promise.all([cluster.stop(), store.close()]));

const nothing = (): undefined => undefined;
const unknownOption = { bogus: 1 } as never;
const refusal = 'invalid-argument: bogus: there is no such option';

/** The arguments that come before the options, by the name of the method. A method that is not listed has none. */
type Arguments = Readonly<Record<string, readonly unknown[]>>;

const each = (names: string, ...given: unknown[]): Arguments =>
  Object.fromEntries(names.split(' ').map((name) => [name, given]));

const usualArguments: Arguments = {
  ...each('get getEntry getMetadata has delete touch explain lock tryLock watchLock', 'key'),
  // Without items, no single operation looks at the options.
  ...each('getMany getAtomic putMany deleteMany holdKeys batch addMany', []),
  ...each('transaction onChange work complete', nothing),
  ...each('commit changeMembers', {}),
  ...each('status vitals', 'a:1'),
  ...each('in requireIn typed', undefined),
  ...each('add progress', 'data'),
  ...each('result removeGroup retryDead removeDead', 'id'),
  ...each('cutOff heal', 'a'),
  ...each('advanceTime sleep hangDisk slowDisk jumpClock', 0),
  put: ['key', 'value'],
  increment: ['key', 1],
  update: ['key', () => 'value'],
  // A directory cannot have this name, so nothing is written even if the option is ignored.
  backup: ['\0'],
  repeat: ['id', { cron: '0 * * * *' }, 'data'],
  partition: [[], []],
};

interface Subject {
  /** Calls `visit` while the object is usable. */
  readonly use: (visit: (object: object) => Promise<void>) => Promise<unknown>;
  readonly arguments?: Arguments;
  /** The methods that are not called, each with the reason. */
  readonly except?: Readonly<Record<string, string>>;
}

const made = (create: () => object | Promise<object>, rest: Omit<Subject, 'use'> = {}): Subject => ({
  use: async (visit) => visit(await create()),
  ...rest,
});

const ofNamespace = {
  except: {
    namespace: 'All its arguments are names, and an object is refused as a name.',
  },
};
const ofIterator = { except: { next: 'It belongs to the iterator protocol.', return: 'So does this.' } };
const internal = 'The interface does not have it.';

const queueOf = () => new Queue(client, 'mail', { clock: cluster.clock, timers: cluster.timers });

async function useJob(visit: (job: object) => Promise<void>): Promise<void> {
  const queue = queueOf();
  const visited = Promise.withResolvers<undefined>();
  await queue.add('data');
  const worker = queue.work((_, job) => visit(job).then(() => visited.resolve(undefined), visited.reject));
  await visited.promise.finally(() => worker.close());
}

const subjects: Record<string, Subject> = {
  'a client': made(() => client, ofNamespace),
  'a namespace': made(() => client.namespace('tenant'), ofNamespace),
  'a typed client': made(() => client.typed()),
  'the tx of a client': { use: (visit) => client.transaction(visit) },
  'the tx of a typed namespace': { use: (visit) => client.namespace('tenant').typed().transaction(visit) },
  'a lock': made(() => client.lock('lock'), { except: { close: internal, keepLabel: internal } }),
  'a hold': made(() => client.holdKeys(['key'])),
  'a mirror': made(() => client.mirror(), { except: { end: internal, follow: internal } }),
  'a watch': made(() => client.watch({ prefix: '' }), ofIterator),
  'an embedded store': made(() => store, ofNamespace),
  'an embedded namespace': made(() => store.namespace('tenant'), ofNamespace),
  'a typed store': made(() => store.typed()),
  'the tx of an embedded store': { use: (visit) => store.transaction(visit) },
  'a view': made(() => store.view()),
  'an embedded watch': made(() => store.watch({ prefix: '' }), ofIterator),
  'a queue': made(queueOf, { arguments: { cancel: ['id'] } }),
  'a queue in a transaction': { use: (visit) => client.transaction((tx) => visit(queueOf().in(tx))) },
  'a worker': made(() => queueOf().work(nothing)),
  'a job': { use: useJob },
  'a test cluster': made(() => cluster, { except: { start: internal } }),
  'a node of a test cluster': made(() => cluster.nodes[0]!),
  'a node of a local cluster': made(
    () => createLocalNode({ id: 'a', port: 0, dataDirectory: '\0', arguments: [] }),
    { arguments: { kill: ['SIGKILL'] } },
  ),
};

/** Returns the code of the call's error and the start of its message. A generator may fail only at its first item. */
async function answerOf(call: () => unknown): Promise<string> {
  try {
    const result = (await call()) as Partial<AsyncGenerator> | undefined;
    await result?.next?.();
    return 'accepted';
  } catch (error) {
    const { code, message } = error as KvError;
    return `${code}: ${message.split(';')[0]}`;
  }
}

function answerOfMethod(
  object: object,
  name: string,
  subject: Omit<Subject, 'use'>,
  options: object,
): Promise<string> {
  const given = subject.arguments?.[name] ?? usualArguments[name] ?? [];
  const method = Reflect.get(object, name) as (...given: unknown[]) => unknown;
  return answerOf(() => method.call(object, ...given, options));
}

async function expectRefusals(object: object, subject: Omit<Subject, 'use'>): Promise<void> {
  const excepted = Object.keys(subject.except ?? {});
  expect(methodsOf(object)).toEqual(expect.arrayContaining(excepted));
  const names = methodsOf(object).filter((name) => !excepted.includes(name));
  const answers: Record<string, string> = {};
  for (const name of names) answers[name] = await answerOfMethod(object, name, subject, unknownOption);
  expect(answers).toEqual(Object.fromEntries(names.map((name) => [name, refusal])));
}

describe('an unknown option', () => {
  it.each(Object.entries(subjects))('is refused by every method of %s', async (_, subject) => {
    expect.assertions(2);
    await subject.use((object) => expectRefusals(object, subject));
  });

  it('is refused by every method of a simulation and its nodes', async () => {
    // A simulation allows no real timers beside it.
    await Promise.all([cluster.stop(), store.close()]);
    await simulated(async (world) => {
      await expectRefusals(world, { except: { clientIn: internal, close: internal, cutOff: internal } });
      await expectRefusals(world.nodes[0]!, { arguments: { pause: [0] } });
    });
  });

  it.each<[string, () => unknown]>([
    ['new KvClient', () => new KvClient('127.0.0.1:1', unknownOption)],
    ['open', () => open(':memory:', unknownOption)],
    ['the third argument of open', () => open(':memory:', {}, unknownOption)],
    ['the added node of changeMembers', () => client.changeMembers({ add: unknownOption })],
    ['createNode', () => createNode(unknownOption, undefined as never)],
    ['new Queue', () => new Queue(client, 'mail', unknownOption)],
    ['queueNames', () => queueNames(client, unknownOption)],
    ['testCluster', () => testCluster({ time: 'ticking', ...(unknownOption as object) })],
    ['simulate', () => simulate(unknownOption)],
    ['startLocalCluster', () => startLocalCluster(unknownOption)],
  ])('is refused by %s', async (_, call) => {
    expect(await answerOf(call)).toBe(refusal);
  });

  it('makes a batch reject, and store nothing', async () => {
    const untyped = store as unknown as { batch(...given: unknown[]): Promise<void> };
    const batch = untyped.batch([{ type: 'put', key: 'key', value: 'value' }], { ttlMs: 1_000 });
    await expect(batch).rejects.toMatchObject({ operation: 'batch', outcome: 'not-applied' });
    expect(store.has('key')).toBe(false);
  });

  it('is an expiry in a delete of a batch, as in one of a commit', async () => {
    const deleting = (ttlMs?: number) => store.batch([{ type: 'delete', key: 'key', ttlMs } as never]);
    await store.put('key', 'value');
    await expect(deleting(1_000)).rejects.toThrow('ttlMs: a delete takes no expiry');
    expect(store.has('key')).toBe(true);
    await deleting(undefined);
    expect(store.has('key')).toBe(false);
  });

  it('still frees a lock, which would otherwise be extended for ever', async () => {
    expect(await answerOfMethod(await client.lock('lock'), 'release', {}, unknownOption)).toBe(refusal);
    expect(await cluster.client().tryLock('lock')).toBeDefined();
  });
});

describe("the options of a client's read", () => {
  const options = { signal: new AbortController().signal, timeoutMs: 1_000, consistency: 'quorum' };

  it.each([
    ['an embedded store', 'get getEntry has getMany view stats'],
    ['a typed store', 'get getEntry has getMany'],
    ['a view', 'get getEntry has getMany'],
    ['the tx of a client', 'get getEntry has'],
    ['the tx of an embedded store', 'get getEntry has'],
    ['a mirror', 'get getEntry has keys values entries'],
    ['a queue', 'get stats dead schedules'],
  ])('are accepted by %s in %s', async (title, names) => {
    const subject = subjects[title]!;
    const answers = new Set<string>();
    await subject.use(async (object) => {
      for (const name of names.split(' ')) answers.add(await answerOfMethod(object, name, subject, options));
    });
    expect([...answers]).toEqual(['accepted']);
  });
});

/* oxlint-disable typescript/unbound-method -- These tests are about methods that are passed on. */
describe('a method that serves as a callback', () => {
  it('takes an index for no option', async () => {
    await store.put('key', 'value');
    expect(['key'].map(store.get, store)).toEqual(['value']);
    await (store as unknown as Namespace).transaction(async (tx) => {
      expect(await Promise.all(['key'].map(tx.get))).toEqual(['value']);
      ['key'].forEach(tx.delete);
    });
    expect(store.has('key')).toBe(false);
  });

  it.each(['release', 'cancel'] as const)('frees a lock by %s after work that has a result', async (name) => {
    const lock = await client.lock('lock');
    await client.put('key', 'value').then(lock[name]);
    expect(await cluster.client().tryLock('lock')).toBeDefined();
  });

  it('takes a result for no option if it ends a hold or a local node', async () => {
    const node = createLocalNode({ id: 'a', port: 0, dataDirectory: '\0', arguments: [] });
    for (const end of [(await client.holdKeys(['key'])).release, node.stop])
      await expect(Promise.resolve({ rows: 3 }).then(end)).resolves.toBeUndefined();
  });

  it.each([new Event('abort'), Object.assign(new Error('failed'), { code: 'EPIPE' }), 'SIGTERM'])(
    'takes %p for no option',
    async (given) => {
      const lock = await client.lock('lock');
      await Promise.resolve(given).then(lock.release);
      await Promise.resolve(given).then(client.close.bind(client));
      await expect(client.get('key')).rejects.toMatchObject({ code: 'closed' });
    },
  );
});
