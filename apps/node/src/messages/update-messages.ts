/** Converts updates to and from the wire: the requests of clients, and the messages in which members forward them. */
import { parseCounter } from '@kv/arguments';
import type { OperationFields } from '@kv/proto';
import {
  type KeyState as KeyStateMessage,
  type RequestHeader,
  UpdateKind,
  type UpdateRequest as UpdateMessage,
  type UpdateResponse,
} from '@kv/proto/internal';
import type { KeyState, Update, UpdateRequest, UpdateResult } from '@kv/replication';

import { toVersion } from '../server/call-options.js';
import { refused } from './invalid-request.js';
import { asBuffer, noBytes } from './wire-bytes.js';

type WriteFields = Pick<OperationFields, 'ttlMs' | 'keepTtl' | 'ifAbsent' | 'ifVersion'>;

export function fromUpdateRequest(request: UpdateRequest, header: RequestHeader): UpdateMessage {
  const { key, update, lowerBound = 0, upperBound = 0, omitPrevious = false, waitsForAll = false } = request;
  const message: UpdateMessage = {
    header,
    kind: UpdateKind.UNSPECIFIED,
    key: asBuffer(key),
    value: undefined,
    ttlMs: 0,
    keepTtl: false,
    ifAbsent: false,
    ifVersion: undefined,
    by: '',
    operationId: noBytes,
    stampAbove: lowerBound,
    stampNotAfter: upperBound,
    omitPrevious,
    waitsForAll,
    isRepeatable: request.isRepeatable === true,
  };
  message.kind = fillUpdate(message, update);
  return message;
}

/** @throws KvError `invalid-argument`, not applied */
export function toUpdateRequest(message: UpdateMessage): UpdateRequest {
  const { key, stampAbove: lowerBound, stampNotAfter: upperBound } = message;
  const { omitPrevious, waitsForAll, isRepeatable } = message;
  return { key, update: toUpdate(message), lowerBound, upperBound, omitPrevious, waitsForAll, isRepeatable };
}

/** Leaves out the values that the sender of the request does not need. */
export function fromUpdateResult(
  { before, after }: UpdateResult,
  { update, omitPrevious }: UpdateRequest,
): Omit<UpdateResponse, 'header'> {
  return {
    before: fromKeyState(before, { omitsValue: omitPrevious === true && after !== undefined }),
    after: after && fromKeyState(after, { omitsValue: !needsNewValue[update.kind] }),
  };
}

export function toUpdateResult({ before, after }: UpdateResponse): UpdateResult {
  return { before: toKeyState(before), after: after && toKeyState(after) };
}

/** Whether the answer to the client is made from the value that the update has stored. */
const needsNewValue: Readonly<Record<Update['kind'], boolean>> = {
  read: false,
  write: false,
  increment: true,
  touch: false,
};

/** Writes the arguments of the update into the message, and returns its kind. `toUpdate` is the reverse. */
function fillUpdate(message: UpdateMessage, update: Update): UpdateKind {
  switch (update.kind) {
    case 'read':
      return update.isFence === true ? UpdateKind.FENCE : UpdateKind.READ;
    case 'write': {
      const { value, ttlMs, condition, operationId = noBytes } = update;
      message.value = value && asBuffer(value);
      if (ttlMs === 'keep') message.keepTtl = true;
      else message.ttlMs = ttlMs;
      if (condition === 'absent') message.ifAbsent = true;
      else message.ifVersion = condition;
      message.operationId = asBuffer(operationId);
      return UpdateKind.WRITE;
    }
    case 'increment':
      message.by = update.by.toString();
      message.ttlMs = update.ttlMs;
      return UpdateKind.INCREMENT;
    case 'touch':
      message.ttlMs = update.ttlMs;
      return UpdateKind.TOUCH;
  }
}

function toUpdate(message: UpdateMessage): Update {
  const { kind, value, ttlMs, by, operationId } = message;
  switch (kind) {
    case UpdateKind.READ:
      return { kind: 'read' };
    case UpdateKind.FENCE:
      return { kind: 'read', isFence: true };
    case UpdateKind.WRITE:
      return { ...toWrite(value, message), operationId: operationId.length === 0 ? undefined : operationId };
    case UpdateKind.INCREMENT:
      return toIncrement(Buffer.from(by), ttlMs);
    case UpdateKind.TOUCH:
      return { kind: 'touch', ttlMs };
    default:
      // This fails to compile if a kind has no case. At run time, a member of a newer release can send any number.
      kind satisfies UpdateKind.UNSPECIFIED;
      throw refused('the update is of no kind that this node knows');
  }
}

/** @throws KvError `invalid-argument`, not applied */
export function toWrite(
  value: Uint8Array | undefined,
  fields: WriteFields,
): Update & { readonly kind: 'write' } {
  const { ttlMs, keepTtl, ifAbsent, ifVersion } = fields;
  if (keepTtl && (ttlMs !== 0 || ifVersion === undefined))
    throw refused('keep_ttl goes with if_version, and without ttl_ms');
  const condition = ifAbsent ? 'absent' : toVersion(ifVersion, 'if_version');
  return { kind: 'write', value, ttlMs: keepTtl ? 'keep' : ttlMs, condition };
}

/** @throws KvError `invalid-argument`, not applied */
export function toIncrement(text: Uint8Array, ttlMs: number): Update {
  const by = text.length === 0 ? 1n : parseCounter(text);
  if (by === undefined) throw refused('by: expected a decimal integer of 64 bits');
  return { kind: 'increment', by, ttlMs };
}

function fromKeyState(state: KeyState, { omitsValue }: { readonly omitsValue: boolean }): KeyStateMessage {
  const { value, version, expiresAtMs, operationId = noBytes } = state;
  const told = value && (omitsValue ? noBytes : asBuffer(value));
  return { value: told, version, expiresAtMs, operationId: asBuffer(operationId) };
}

/** @throws Error if the member's reply lacks the state */
function toKeyState(message: KeyStateMessage | undefined): KeyState {
  const version = toVersion(message?.version);
  if (message === undefined || version === undefined) throw new Error('the reply to an update lacks a state');
  return {
    value: message.value,
    version,
    expiresAtMs: message.expiresAtMs,
    operationId: message.operationId,
  };
}
