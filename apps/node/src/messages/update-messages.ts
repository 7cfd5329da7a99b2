/** Updates between the coordinator's words and the wire's: as clients ask for them, and as members forward them. */
import { parseCounter } from '@kv/arguments';
import { KvError } from '@kv/errors';
import type { OperationFields } from '@kv/proto';
import {
  type KeyState as KeyStateMessage,
  type RequestHeader,
  UpdateKind,
  type UpdateRequest as UpdateMessage,
  type UpdateResponse,
} from '@kv/proto/internal';
import { isFence, type KeyState, type Update, type UpdateRequest, type UpdateResult } from '@kv/replication';

import { toVersion } from '../server/call-options.js';
import { asBuffer, noBytes } from './wire-bytes.js';

type WriteFields = Pick<OperationFields, 'ttlMs' | 'keepTtl' | 'ifAbsent' | 'ifVersion'>;

/** Of a conditional write or an increment. @throws KvError `invalid-argument`, not applied */
export function updateOf(fields: OperationFields): Update {
  const { request, value, ifAbsent, ifVersion } = fields;
  if (request === 'increment') return toIncrement(fields.by, fields.ttlMs);
  if (ifAbsent === (ifVersion !== undefined))
    throw refused(request === 'putIf' ? 'give either if_absent or if_version' : 'if_version is missing');
  return toWrite(request === 'putIf' ? value : undefined, fields);
}

export function fromUpdateRequest(request: UpdateRequest, header: RequestHeader): UpdateMessage {
  const { key, update, lowerBound = 0, upperBound = 0, omitPrevious = false, waitsForAll = false } = request;
  const write = update.kind === 'write' ? update : undefined;
  const ttlMs = update.kind === 'read' ? 0 : update.ttlMs;
  return {
    header,
    kind: isFence(request) ? UpdateKind.FENCE : kinds[update.kind],
    key: asBuffer(key),
    value: write?.value && asBuffer(write.value),
    ttlMs: ttlMs === 'keep' ? 0 : ttlMs,
    keepTtl: ttlMs === 'keep',
    ifAbsent: write?.condition === 'absent',
    ifVersion: write?.condition === 'absent' ? undefined : write?.condition,
    by: update.kind === 'increment' ? update.by.toString() : '',
    operationId: asBuffer(write?.operationId ?? noBytes),
    stampAbove: lowerBound,
    stampNotAfter: upperBound,
    omitPrevious,
    waitsForAll,
    isRepeatable: request.isRepeatable === true,
  };
}

/** @throws KvError `invalid-argument`, not applied */
export function toUpdateRequest(message: UpdateMessage): UpdateRequest {
  const { key, stampAbove: lowerBound, stampNotAfter: upperBound } = message;
  const { omitPrevious, waitsForAll, isRepeatable } = message;
  return { key, update: toUpdate(message), lowerBound, upperBound, omitPrevious, waitsForAll, isRepeatable };
}

/** Without the values that the sender of the request has no use for. */
export function fromUpdateResult(
  { before, after }: UpdateResult,
  { update, omitPrevious }: UpdateRequest,
): Omit<UpdateResponse, 'header'> {
  return {
    before: fromKeyState(before, { omitsValue: omitPrevious === true && after !== undefined }),
    after: after && fromKeyState(after, { omitsValue: update.kind !== 'increment' }),
  };
}

export function toUpdateResult({ before, after }: UpdateResponse): UpdateResult {
  return { before: toKeyState(before), after: after && toKeyState(after) };
}

const kinds: Readonly<Record<Update['kind'], UpdateKind>> = {
  read: UpdateKind.READ,
  write: UpdateKind.WRITE,
  increment: UpdateKind.INCREMENT,
  touch: UpdateKind.TOUCH,
};

function toUpdate(message: UpdateMessage): Update {
  const { kind, value, ttlMs, by, operationId } = message;
  if (kind === UpdateKind.READ) return { kind: 'read' };
  if (kind === UpdateKind.FENCE) return { kind: 'read', isFence: true };
  if (kind === UpdateKind.TOUCH) return { kind: 'touch', ttlMs };
  if (kind === UpdateKind.INCREMENT) return toIncrement(Buffer.from(by), ttlMs);
  if (kind !== UpdateKind.WRITE) throw refused('the update is of no kind that this node knows');
  return { ...toWrite(value, message), operationId: operationId.length === 0 ? undefined : operationId };
}

function toWrite(value: Uint8Array | undefined, fields: WriteFields): Update & { readonly kind: 'write' } {
  const { ttlMs, keepTtl, ifAbsent, ifVersion } = fields;
  if (keepTtl && (ttlMs !== 0 || ifVersion === undefined))
    throw refused('keep_ttl goes with if_version, and without ttl_ms');
  const condition = ifAbsent ? 'absent' : toVersion(ifVersion, 'if_version');
  return { kind: 'write', value, ttlMs: keepTtl ? 'keep' : ttlMs, condition };
}

function toIncrement(text: Uint8Array, ttlMs: number): Update {
  const by = text.length === 0 ? 1n : parseCounter(text);
  if (by === undefined) throw refused('by: expected a decimal integer of 64 bits');
  return { kind: 'increment', by, ttlMs };
}

function fromKeyState(state: KeyState, { omitsValue }: { readonly omitsValue: boolean }): KeyStateMessage {
  const { value, version, expiresAtMs, operationId = noBytes } = state;
  const told = value && (omitsValue ? noBytes : asBuffer(value));
  return { value: told, version, expiresAtMs, operationId: asBuffer(operationId) };
}

/** @throws Error if a member has sent none */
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

function refused(reason: string): KvError {
  return new KvError('invalid-argument', reason, { outcome: 'not-applied' });
}
