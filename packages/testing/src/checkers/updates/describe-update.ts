import { textOfVersion } from '../version-order.js';
import type {
  KeyState,
  LockOperation,
  UpdateAnswer,
  UpdateOperation,
  UpdateRequest,
} from './update-history.js';

/** Describes the request, the answer, the tries and the times in one line. */
export function describeUpdate(update: UpdateOperation): string {
  const { key, request, outcome, answer, tries } = update;
  const told = answer === undefined ? outcome : describeAnswer(answer);
  const tried = tries.map(({ before, after }) => `${describeState(before)} to ${describeState(after)}`);
  return `${describeRequest(key, request)}: ${told}, tries ${tried.join(', ') || 'none'} (${when(update)})`;
}

export function describeLock(lock: LockOperation): string {
  const { key, token, heldUntilMs } = lock;
  const held = heldUntilMs === undefined ? '' : `, held until ${heldUntilMs.toFixed(3)}`;
  return `lock ${key}: ${token === undefined ? 'not granted' : `token ${token}`}${held} (${when(lock)})`;
}

function describeRequest(key: string, request: UpdateRequest): string {
  if (request.kind === 'increment') return `increment ${key} by ${request.by}`;
  if (request.kind === 'touch') return `touch ${key}`;
  const condition = describeCondition(request.expected);
  return `${request.kind} ${key}${request.kind === 'put' ? ` = ${request.value}` : ''} if ${condition}`;
}

function describeCondition(expected: Extract<UpdateRequest, { kind: 'put' }>['expected']): string {
  if (typeof expected === 'string') return expected;
  return 'value' in expected ? `value ${expected.value}` : textOfVersion(expected);
}

function describeAnswer(answer: UpdateAnswer): string {
  switch (answer.kind) {
    case 'applied':
      return `applied ${textOfVersion(answer.version)}${answer.sum === undefined ? '' : `, sum ${answer.sum}`}`;
    case 'refused':
      return `refused by ${describeState(answer.current)}`;
    case 'no-counter':
      return 'no counter';
  }
}

function describeState(state: Pick<KeyState, 'value' | 'version'> | undefined): string {
  return state === undefined ? 'nothing' : `${state.value ?? 'tombstone'} ${textOfVersion(state.version)}`;
}

function when({ id, client, beganMs, endedMs }: UpdateOperation | LockOperation): string {
  return `#${id}, client ${client}, ${beganMs.toFixed(3)}-${endedMs.toFixed(3)}`;
}
