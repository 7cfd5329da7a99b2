import { isKvError, type KvClient } from '@kv/client';

import type { LoadKind, OverloadPlan } from '../plan/plan.js';
import type { World } from '../world/world.js';
import { type CallInput, calls } from './calls.js';

export interface LoadShape {
  readonly kind: LoadKind;
  readonly inFlight: number;
  /** Says whether a caller begins another operation, given how many all callers have begun. */
  readonly goesOn: (begun: number) => boolean;
  readonly pauseMs?: number;
}

export interface LoadFigures {
  readonly inFlight: number;
  readonly succeeded: number;
  /** A failed read counts as `not-applied`. */
  readonly failures: readonly { readonly outcome: string; readonly message: string }[];
  /** Counts the successes from the start until the last of them. */
  readonly perSecond: number;
  readonly latencyMsMax: number;
}

const mixed = ['put', 'get', 'increment', 'transaction'] as const;
const storedKeys = 16;
/** Without this pause, a caller that is refused at once would keep virtual time from passing. */
const failurePauseMs = 100;

export interface LoadPorts {
  readonly world: World;
  /** Takes the CPU time that beginning an operation costs the client's process. */
  readonly onBegin: (client: KvClient) => void;
}

/** Runs operations on keys of their own, and remembers what each key must hold afterwards. */
export class Load {
  /** Counts the runs of transactions' functions beyond the first. */
  reruns = 0;
  readonly prefix: string;
  readonly #value: string;
  readonly #writeOptions: CallInput['writeOptions'];
  readonly #ports: LoadPorts;
  readonly #expected = new Map<string, string | undefined>();
  #operations = 0;

  constructor(
    prefix: string,
    { valueBytes, writeLevel }: Pick<OverloadPlan, 'valueBytes' | 'writeLevel'>,
    ports: LoadPorts,
  ) {
    this.prefix = prefix;
    this.#value = '1'.repeat(valueBytes);
    this.#writeOptions = writeLevel === undefined ? {} : { consistency: writeLevel };
    this.#ports = ports;
  }

  /** Stores the values that reads and touches use. */
  async fill(client: KvClient): Promise<void> {
    for (let number = 0; number < storedKeys; number += 1)
      await client.put(this.#storedKey(number), this.#value);
  }

  async run(
    clients: readonly KvClient[],
    { kind, inFlight, goesOn, pauseMs = 0 }: LoadShape,
  ): Promise<LoadFigures> {
    const { world } = this.#ports;
    const startMs = world.nowMs;
    const failures: LoadFigures['failures'][number][] = [];
    let begun = 0;
    let latencyMsMax = 0;
    let endMs = startMs;
    const caller = async (client: KvClient): Promise<void> => {
      while (goesOn(begun)) {
        begun += 1;
        const beganMs = world.nowMs;
        const failure = await this.#operate(client, kind === 'mix' ? mixed[begun % mixed.length]! : kind);
        latencyMsMax = Math.max(latencyMsMax, world.nowMs - beganMs);
        if (failure === undefined) endMs = world.nowMs;
        else failures.push(failure);
        const waitMs = failure === undefined ? pauseMs : failurePauseMs;
        if (waitMs > 0 && goesOn(begun)) await world.sleep(waitMs);
      }
    };
    await Promise.all(
      Array.from({ length: inFlight }, (_, index) => caller(clients[index % clients.length]!)),
    );
    const succeeded = begun - failures.length;
    return {
      inFlight,
      succeeded,
      failures,
      latencyMsMax,
      perSecond: (succeeded * 1_000) / Math.max(1, endMs - startMs),
    };
  }

  /** Describes each key whose stored value contradicts the outcome of its operation. */
  async wrongKeys(client: KvClient): Promise<string[]> {
    const stored = new Map<string, string>();
    for await (const [key, value] of client.entries({ prefix: this.prefix }))
      stored.set(key, shortened(value));
    return [...this.#expected]
      .filter(([key, value]) => stored.get(key) !== value)
      .map(([key, value]) => `${key} holds ${stored.get(key) ?? 'nothing'} instead of ${value ?? 'nothing'}`);
  }

  async #operate(client: KvClient, kind: keyof typeof calls) {
    const name = `${this.prefix}${kind}:${(this.#operations += 1)}`;
    const keys = Array.from({ length: calls[kind].keys }, (_, index) =>
      index === 0 ? name : `${name}.${index}`,
    );
    let runs = 0;
    const onRun = (): void => {
      if ((runs += 1) > 1) this.reruns += 1;
    };
    const storedKey = this.#storedKey(this.#operations % storedKeys);
    this.#ports.onBegin(client);
    try {
      const writeOptions = this.#writeOptions;
      await calls[kind].send({ client, key: name, keys, value: this.#value, writeOptions, storedKey, onRun });
      for (const key of keys) this.#expected.set(key, shortened(this.#value));
      return undefined;
    } catch (error) {
      if (!isKvError(error)) throw error;
      const { outcome = ['get', 'range', 'scan'].includes(kind) ? 'not-applied' : 'unknown', message } =
        error;
      if (outcome === 'not-applied') for (const key of keys) this.#expected.set(key, undefined);
      return { outcome, message };
    }
  }

  #storedKey(number: number): string {
    return `stored:${this.prefix}${number.toString(storedKeys)}`;
  }
}

function shortened(value: string): string {
  return value.length > 8 ? `${value.length} bytes` : value;
}
