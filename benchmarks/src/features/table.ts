/** The form of a table of features. Each interface has one, and each row says how this store and its peer do the same work. */
import { closedLoop } from '../harness/index.js';
import type { Data, Input } from './inputs.js';

/** The context holds the clients and the data of the load. `number` is the sequence number of the operation. */
type Operation<Tools> = (context: Tools & Data, number: number) => unknown;

/** Runs once before the first turn, and is not measured. */
type Preparation<Tools> = ((context: Tools & Data) => Promise<unknown>) | undefined;

export interface Feature<Tools, PeerTools = Tools> {
  readonly name: string;
  readonly inputs: readonly Input[];
  /** Each number gives a load of its own. By default one operation is in flight. */
  readonly inFlight?: readonly number[];
  /** The operation needs all keys to hold the text, or the order as JSON. */
  readonly stored?: 'text' | 'order';
  /** The operation deletes its keys. So they are stored again before each turn, and a turn uses each group once. */
  readonly deletes?: true;
  readonly prepare?: Preparation<Tools>;
  readonly kv: Operation<Tools>;
  readonly preparePeer?: Preparation<PeerTools>;
  readonly peer: Operation<PeerTools>;
}

/** Where an application finds its side of the comparison. */
export interface Target {
  readonly checkout: string;
  readonly isPeer: boolean;
  /** The addresses of the nodes, the gateway or Redis. */
  readonly endpoints: readonly string[];
}

/** Each load opens its own clients or stores. */
export interface BaseTools {
  readonly store: (key: string, text: string) => Promise<unknown>;
  readonly close: () => Promise<unknown>;
}

/** The peer's server is Redis, unless there are none. */
export type ServerKind = 'none' | 'nodes' | 'nodes and gateway';

interface Table<Tools extends BaseTools, PeerTools extends BaseTools = Tools> {
  readonly name: string;
  readonly servers: ServerKind;
  readonly open: (target: Target) => Promise<Tools>;
  readonly openPeer: (target: Target) => Promise<PeerTools>;
  readonly features: readonly Feature<Tools, PeerTools>[];
}

/** One feature with one input and one number of operations in flight. */
export interface Load {
  readonly name: string;
  readonly servers: ServerKind;
  readonly input: Input;
  readonly inFlight: number;
  readonly deletes: boolean;
  readonly start: (target: Target, data: Data) => Promise<StartedLoad>;
}

export interface StartedLoad extends Pick<BaseTools, 'close'> {
  readonly operation: (number: number) => unknown;
  readonly fill: () => Promise<unknown>;
}

const fillInFlight = 256;

export function loadsOf<Tools extends BaseTools, PeerTools extends BaseTools>(
  table: Table<Tools, PeerTools>,
): Load[] {
  const loadOf = (feature: Feature<Tools, PeerTools>, input: Input, inFlight: number): Load => ({
    name: `${table.name} ${feature.name} (${input.name}, ${inFlight} in flight)`,
    servers: table.servers,
    input,
    inFlight,
    deletes: feature.deletes === true,
    start: async (target, data) =>
      target.isPeer
        ? start(
            { ...(await table.openPeer(target)), ...data },
            feature.peer,
            feature.preparePeer,
            feature.stored,
          )
        : start({ ...(await table.open(target)), ...data }, feature.kv, feature.prepare, feature.stored),
  });
  return table.features.flatMap((feature) =>
    feature.inputs.flatMap((input) =>
      (feature.inFlight ?? [1]).map((count) => loadOf(feature, input, count)),
    ),
  );
}

async function start<Tools extends BaseTools>(
  context: Tools & Data,
  operation: Operation<Tools>,
  prepare: Preparation<Tools>,
  stored: Feature<Tools>['stored'],
): Promise<StartedLoad> {
  const keys = stored === undefined ? [] : context.allKeys;
  const text = stored === 'order' ? JSON.stringify(context.order) : context.text;
  const store = (index: number) => context.store(keys[index]!, text);
  const fill = () => closedLoop(store, fillInFlight, (started) => started < keys.length);
  await fill();
  await prepare?.(context);
  return { operation: (number) => operation(context, number), fill, close: context.close };
}

/** Reads all items. A range that misses its keys would otherwise pass for a fast one. */
export async function readAll(
  items: AsyncIterable<unknown> | Iterable<unknown>,
  count: number,
): Promise<void> {
  const read: unknown[] = [];
  // `for await` would add a promise for each item of a synchronous range.
  if (Symbol.iterator in items) read.push(...items);
  else for await (const item of items) read.push(item);
  if (read.length !== count) throw new Error(`${read.length} items were read instead of ${count}`);
}
