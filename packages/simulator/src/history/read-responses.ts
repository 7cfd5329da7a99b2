import {
  ConsistencyLevel,
  type GetRequest,
  type GetResponse,
  type ReplicaReadRequest,
  type ReplicaReadResponse,
} from '@kv/proto';
import type { Level, ReadAnswer } from '@kv/testing/checkers';

import { standsForNothing } from './update-monitor.js';

/** The levels at which a client may coordinate a read itself. */
const coordinatedLevels = [ConsistencyLevel.QUORUM, ConsistencyLevel.LINEARIZABLE];

/** A read that an application began. */
export interface BegunRead {
  /** Call this if the client found no value. It returns the reason that the responses give. */
  notFound(): ReadAnswer;
  /** Call this when the read ends, whether or not it succeeded. */
  end(): void;
}

const levels: Readonly<Record<Level, ConsistencyLevel>> = {
  one: ConsistencyLevel.ONE,
  quorum: ConsistencyLevel.QUORUM,
  all: ConsistencyLevel.ALL,
  linearizable: ConsistencyLevel.LINEARIZABLE,
};

/**
 * Finds the version that hides a key which is not found. The client does not return it, but the response has
 * it. Several reads can be in flight, so responses are matched to them by key and level. If concurrent reads
 * of one key and level got different responses, the answer is recorded as `untold`.
 */
export class ReadResponses {
  readonly #waiting = new Map<string, Set<Heard>>();

  begin(key: string, level: Level): BegunRead {
    const name = nameOf(key, levels[level]);
    const heard: Heard = { responses: [], shown: [] };
    const waiting = this.#waiting.get(name) ?? new Set();
    this.#waiting.set(name, waiting.add(heard));
    return {
      notFound: () => answerOf([...heard.responses, ...heard.shown].filter(({ found }) => !found)),
      end: () => void waiting.delete(heard),
    };
  }

  arrived({ key, consistency }: GetRequest, response: GetResponse): void {
    const waiting = this.#waitingFor(key, consistency);
    for (const heard of waiting) {
      // If this is the only read, the owners' direct answers were not used, or it would not have asked a
      // node.
      if (waiting.size === 1) heard.shown = [];
      heard.responses.push(response);
    }
  }

  /** Notes a single owner's answer to a read that the client coordinates. */
  shown({ key, omitValue }: ReplicaReadRequest, { identity, tombstone, version }: ReplicaReadResponse): void {
    // The other of the two owners reports the version.
    if (omitValue) return;
    const found = identity.length > 0 && !tombstone;
    for (const level of coordinatedLevels) {
      for (const heard of this.#waitingFor(key, level)) heard.shown.push({ found, version });
    }
  }

  #waitingFor(key: Buffer, level: ConsistencyLevel): ReadonlySet<Heard> {
    return this.#waiting.get(nameOf(key.toString('latin1'), level)) ?? none;
  }
}

type Response = Pick<GetResponse, 'found' | 'version'>;

interface Heard {
  readonly responses: Response[];
  /** The direct answers of single owners. */
  shown: Response[];
}

const none: ReadonlySet<Heard> = new Set();

function nameOf(key: string, level: ConsistencyLevel): string {
  return `${level}/${key}`;
}

function answerOf(responses: readonly Response[]): ReadAnswer {
  const [first, ...others] = responses.map(({ version }) => version);
  if (responses.length === 0 || others.some((other) => !isSameVersion(first, other)))
    return { kind: 'untold' };
  return first === undefined || standsForNothing(first)
    ? { kind: 'nothing' }
    : { kind: 'hidden', version: first };
}

export function isSameVersion(a: Response['version'], b: Response['version']): boolean {
  return a?.timestamp === b?.timestamp && a?.node === b?.node;
}
