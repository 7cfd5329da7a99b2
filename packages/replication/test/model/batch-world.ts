/** A coordinator among replicas that answer when the test says so: batches are seen as they are sent. */
import { createHybridLogicalClock, versionNode } from '@kv/hlc';
import type { RecordView } from '@kv/storage';
import { createManualClock, createManualTimers } from '@kv/testing';

import {
  type AnswersReceiver,
  type Caller,
  type ConsistencyLevel,
  createCoordinator,
  createTimestampIssuer,
  type GetResult,
  type Placement,
  type ReadAnswer,
  type ReadAnswers,
  type ReadRequest,
  type ReplicaChannel,
  type WriteAnswer,
  type WriteAnswers,
  type WriteRequest,
  type WriteResult,
} from '../../src/index.js';
import { bytes, textOf } from './cluster.js';
import { epochMs, facts, recordAt } from './core-harness.js';

export interface Sent<Request, Batch> {
  readonly to: number;
  readonly request: Request;
  answer(answers: Batch): void;
}

export interface Told<Result> extends Caller<Result> {
  readonly results: Result[];
  readonly errors: unknown[];
}

export function told<Result>(): Told<Result> {
  const results: Result[] = [];
  const errors: unknown[] = [];
  return {
    results,
    errors,
    resolve: (result) => results.push(result),
    reject: (error) => errors.push(error),
  };
}

/** The coordinator's default time after which an owner is late. */
export const hedgeAfterMs = 10;

/** A coordinator, member 1 of three, whose replicas answer when the test says so. */
export function setUp(held?: ReadonlyMap<string, RecordView>, placement: Partial<Placement> = {}) {
  const clock = createManualClock({ nowMs: epochMs });
  const timers = createManualTimers(clock);
  const hlc = createHybridLogicalClock({}, { clock });
  const writes: Sent<WriteRequest, WriteAnswers>[] = [];
  const reads: Sent<ReadRequest, ReadAnswers>[] = [];
  /** The members that were sent a repair. */
  const repairs: number[] = [];
  const channel = (to: number): ReplicaChannel => {
    const sent = <Batch>(receiver: AnswersReceiver<Batch>) => ({
      to,
      answer: (answers: Batch) => receiver.onAnswers(to, answers, 0),
    });
    return {
      write: (request, receiver) => writes.push({ request, ...sent(receiver) }),
      read: (request, receiver) => reads.push({ request, ...sent(receiver) }),
      repair: () => {
        repairs.push(to);
        return new Promise(() => undefined);
      },
      scanPartition: () => new Promise(() => undefined),
      readRange: () => new Promise(() => undefined),
      compare: () => new Promise(() => undefined),
      digest: () => new Promise(() => undefined),
    };
  };
  const channels = new Map([1, 2, 3, 4, 5].map((to) => [to, channel(to)]));
  const load = { delayMs: 0, isSlow: false };
  const coordinator = createCoordinator(
    { node: versionNode({ member: 1, incarnation: 1 }), replicationFactor: 3, partitions: 4 },
    {
      placement: {
        self: 1,
        owners: (partition) => (partition % 2 === 0 ? [1, 2, 3] : [3, 1, 2]),
        ...placement,
      },
      replica: (to) => channels.get(to),
      ...(held === undefined ? {} : { peek: (key: Uint8Array) => held.get(textOf(key)) }),
      timestamps: createTimestampIssuer({
        hlc,
        fence: { verdict: () => 'ok' },
        ceilings: { persistCeiling: () => Promise.resolve() },
      }),
      ...{ hlc, clock, timers, load },
    },
  );
  return { coordinator, clock, timers, writes, reads, repairs, channels, load };
}

export type World = ReturnType<typeof setUp>;

export const keys = Array.from({ length: 20 }, (_, index) => `key-${index}`);
/** The last message to this owner. */
export function lastTo<Message extends { readonly to: number }>(
  owner: number,
  messages: readonly Message[],
): Message {
  return messages.filter(({ to }) => to === owner).at(-1)!;
}

/** Returns the owners that the last batch of reads asked besides the local replica. */
export const theOther = ({ reads }: World): number => reads.filter(({ to }) => to !== 1).at(-1)!.to;

export const settle = () => new Promise((resolve) => setImmediate(resolve));

/** The first timestamp waits for a durable ceiling. */
export async function warmedUp(
  held?: ReadonlyMap<string, RecordView>,
  placement?: Partial<Placement>,
): Promise<World> {
  const world = setUp(held, placement);
  world.coordinator.submit.reserveAhead();
  await settle();
  return world;
}

export async function putAll(
  { coordinator }: World,
  which: readonly string[],
  {
    wantPrevious = false,
    consistency = 'quorum',
    value,
  }: { wantPrevious?: boolean; consistency?: ConsistencyLevel; value?: string } = {},
) {
  const callers = which.map((key) => {
    const caller = told<WriteResult>();
    const request = {
      key: bytes(key),
      value: bytes(value ?? `of ${key}`),
      consistency,
      wantPrevious,
    };
    const running = coordinator.submit.put(request, {}, caller);
    return { caller, running };
  });
  await settle();
  return callers;
}

export async function getAll(
  { coordinator }: World,
  which: readonly string[],
  consistency: 'quorum' | 'one' = 'quorum',
) {
  const callers = which.map((key) => {
    const caller = told<GetResult>();
    const running = coordinator.submit.get({ key: bytes(key), consistency }, {}, caller);
    return { caller, running };
  });
  await settle();
  return callers;
}

export const stored: WriteAnswer = { kind: 'stored', ...facts() };
export const all = <Answer>(count: number, answer: Answer): Answer[] =>
  Array.from({ length: count }, () => answer);
export const found = (record: RecordView): ReadAnswer => ({ kind: 'found', record, ...facts() });
export const recordsOf = (tick: number) => keys.map((key) => recordAt(tick, { key, value: `of ${key}` }));
