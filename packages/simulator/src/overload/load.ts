import { isKvError, type KvClient } from '@kv/client';

import type { LoadKind } from '../plan/plan.js';
import type { World } from '../world/world.js';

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
/** A large commit takes a simulated node as long as the largest one takes a real node. */
const keysWritten = { get: 0, put: 1, increment: 1, transaction: 2, 'large-commit': 24 } as const;
/** Without this pause, a caller that is refused at once would keep virtual time from passing. */
const failurePauseMs = 100;

/** Runs operations on keys of their own, and remembers what each key must hold afterwards. */
export class Load {
  /** Counts the runs of transactions' functions beyond the first. */
  reruns = 0;
  readonly prefix: string;
  readonly #world: World;
  readonly #expected = new Map<string, string | undefined>();
  #operations = 0;

  constructor(prefix: string, world: World) {
    this.prefix = prefix;
    this.#world = world;
  }

  async run(
    clients: readonly KvClient[],
    { kind, inFlight, goesOn, pauseMs = 0 }: LoadShape,
  ): Promise<LoadFigures> {
    const world = this.#world;
    const startMs = world.nowMs;
    const failures: LoadFigures['failures'][number][] = [];
    let [begun, latencyMsMax, endMs] = [0, 0, startMs];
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
    for await (const [key, value] of client.entries({ prefix: this.prefix })) stored.set(key, value);
    return [...this.#expected]
      .filter(([key, value]) => stored.get(key) !== value)
      .map(([key, value]) => `${key} holds ${stored.get(key) ?? 'nothing'} instead of ${value ?? 'nothing'}`);
  }

  async #operate(client: KvClient, kind: keyof typeof keysWritten) {
    const name = `${this.prefix}${kind}:${(this.#operations += 1)}`;
    const keys = Array.from({ length: keysWritten[kind] }, (_, index) =>
      index === 0 ? name : `${name}.${index}`,
    );
    try {
      await this.#send(client, { kind, name, keys });
      for (const key of keys) this.#expected.set(key, '1');
      return undefined;
    } catch (error) {
      if (!isKvError(error)) throw error;
      const { outcome = kind === 'get' ? 'not-applied' : 'unknown', message } = error;
      if (outcome === 'not-applied') for (const key of keys) this.#expected.set(key, undefined);
      return { outcome, message };
    }
  }

  #send(
    client: KvClient,
    {
      kind,
      name,
      keys,
    }: { readonly kind: keyof typeof keysWritten; readonly name: string; readonly keys: readonly string[] },
  ): Promise<unknown> {
    switch (kind) {
      case 'get':
        return client.get(name);
      case 'put':
        return client.put(name, '1');
      case 'increment':
        return client.increment(name);
      case 'large-commit':
        return client.commit({ writes: keys.map((key) => ({ type: 'put', key, value: '1' })) });
      case 'transaction': {
        let runs = 0;
        return client.transaction(async (tx) => {
          if ((runs += 1) > 1) this.reruns += 1;
          await tx.get(name);
          for (const key of keys) tx.put(key, '1');
        });
      }
    }
  }
}
