import type {
  History,
  KeyState,
  LockOperation,
  Try,
  UpdateAnswer,
  UpdateOperation,
  UpdateRequest,
} from '../../src/checkers/index.js';
import { history, type Told, v } from './story.js';

/** The words of `story.ts` for updates and locks. */

type ToldUpdate = Omit<UpdateOperation, 'id'>;

/** A value and its version, and an expiry if it has one; or the version of a tombstone. */
type State = readonly [value: string, version: number, expiresAtMs?: number] | number;

export function putIf(value: string, expected: number | 'absent', ttlMs: number | 'kept' = 0): UpdateRequest {
  return { kind: 'put', value, expected: expected === 'absent' ? expected : v(expected), ttlMs };
}

export function add(by: number): UpdateRequest {
  return { kind: 'increment', by: BigInt(by), ttlMs: 0 };
}

export function tried(before: State | 'nothing', after: State): Try {
  return { before: before === 'nothing' ? undefined : stateOf(before), after: stateOf(after) };
}

export function refused(current?: readonly [value: string, version: number]): UpdateAnswer {
  return { kind: 'refused', current: current && { value: current[0], version: v(current[1]) } };
}

interface UpdateWords {
  readonly request: UpdateRequest;
  readonly tries?: readonly Try[];
  /** Default: its last try was applied. */
  readonly told?: UpdateAnswer | 'unknown' | 'not-applied';
}

export function update(beganMs: number, endedMs: number, words: UpdateWords): ToldUpdate {
  const { request, tries = [], told = applied(request, tries.at(-1)!) } = words;
  const end =
    typeof told === 'string'
      ? { outcome: told, answer: undefined }
      : { outcome: 'ok' as const, answer: told };
  // Each has a client of its own, so that none has to beat another's unknown outcome.
  return { client: 100 + beganMs, key: 'k', level: 'linearizable', beganMs, endedMs, request, tries, ...end };
}

export function mixed(told: readonly (Told | ToldUpdate)[]): History {
  const updates = told
    .filter((each) => 'request' in each)
    .map((each, index) => ({ ...each, id: 100 + index }));
  return { ...history(told.filter((each): each is Told => !('request' in each))), updates };
}

export function locks(
  ...grants: Pick<LockOperation, 'beganMs' | 'endedMs' | 'token' | 'heldUntilMs'>[]
): History {
  return { ...history([]), locks: grants.map((grant, id) => ({ ...grant, id, client: id, key: 'k' })) };
}

function applied({ kind }: UpdateRequest, { after: { version, value } }: Try): UpdateAnswer {
  return { kind: 'applied', version, ...(kind === 'increment' && { sum: BigInt(value!) }) };
}

function stateOf(state: State): KeyState {
  if (typeof state === 'number') return { value: undefined, version: v(state), expiresAtMs: 0 };
  return { value: state[0], version: v(state[1]), expiresAtMs: state[2] ?? 0 };
}
