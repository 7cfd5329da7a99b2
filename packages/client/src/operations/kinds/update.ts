import type { Condition } from '@kv/arguments';
import type {
  FenceResponse,
  OperationResult,
  RequestOf,
  ResponseOf,
  SessionOperationName,
  UpdateName as AnyUpdateName,
} from '@kv/proto';

import { expiredTtlMs } from '../../arguments/lifetime.js';
import type { Operation } from '../lifecycle/base-operation.js';
import type { Bounds } from '../lifecycle/operation-traits.js';
import { BoundedWrite } from './bounded-write.js';
import { answered } from './entry.js';

/** The updates of one key that travel in a session and have no class of their own. `Write` sends `set`. */
export type UpdateName = Exclude<AnyUpdateName & SessionOperationName, 'set' | 'commit' | 'touch'>;

/** Every update has a field for each request, so that all updates have the same hidden class. */
type UpdateFields = { [Name in UpdateName]: RequestOf<Name> | undefined };

/**
 * A conditional put or delete, or an increment.
 * It is sent again only after `not-applied` or a fence (protocol rules *Update retries* and *Fences*):
 * a second increment would count twice, and a second conditional put would report a conflict with the first.
 */
export class Update<T, Name extends UpdateName>
  extends BoundedWrite<T, ResponseOf<Name>>
  implements UpdateFields
{
  readonly name: Name;
  readonly kind = 'write';
  putIf: RequestOf<'putIf'> | undefined = undefined;
  deleteIf: RequestOf<'deleteIf'> | undefined = undefined;
  increment: RequestOf<'increment'> | undefined = undefined;
  readonly #request: RequestOf<Name>;
  /** Turns the response into the caller's result. @throws KvError */
  readonly #decode: (response: ResponseOf<Name>) => T;

  constructor(
    name: Name,
    request: RequestOf<Name>,
    bounds: Bounds,
    decode: (response: ResponseOf<Name>) => T,
  ) {
    super(request.key, 'value' in request ? request.value.length : 0, bounds);
    this.name = name;
    (this as Record<UpdateName, unknown>)[name] = request;
    this.#request = request;
    this.#decode = decode;
  }

  override get isUpdate(): boolean {
    return true;
  }

  override get isRepeatable(): boolean {
    return false;
  }

  override get setsExpiry(): boolean {
    return 'ttlMs' in this.#request && this.#request.ttlMs > 0;
  }

  /** Calls of `update` take turns outside the queue of their key (protocol rule *Blocked writes*). */
  override get isRetried(): boolean {
    return this.failure?.reason !== 'clocks-disputed' || this.bounds.holdsUpOthers?.() !== true;
  }

  protected override enterKeyQueues(): void {
    if (this.bounds.stage === 'later') this.ports.keyOrder.enterIfBlocked(this, this.key);
    else super.enterKeyQueues();
  }

  protected override get valueBytes(): number {
    return 'value' in this.#request ? this.#request.value.length : 0;
  }

  protected prepare(nowMs: number): number {
    return this.fillBounds(this.#request, nowMs);
  }

  protected take(result: OperationResult, nowMs: number): ResponseOf<Name> {
    const response = answered(result[this.name]) as ResponseOf<Name>;
    const { serverTime, version } = response;
    this.observeTime(serverTime, nowMs);
    if (version !== undefined) this.ports.timestamps.acknowledge(this.key, version.timestamp);
    return response;
  }

  protected override tracedResult([fence]: readonly FenceResponse[]): Pick<OperationResult, UpdateName> {
    const { version, sum = '', serverTime } = fence!;
    return { [this.name]: { applied: true, version, sum, serverTime } };
  }

  protected decode(response: ResponseOf<Name>): T {
    if ('found' in response) this.answerBytes = response.found?.value.length ?? 0;
    return this.#decode(response);
  }
}

/** A conditional put or delete, checked and encoded. */
export interface ConditionalWrite extends Condition {
  readonly key: Buffer;
  /** Without a value the write is a delete, which needs `ifVersion` or `presence`. */
  readonly value: Buffer | undefined;
  /** The result of `checkedLifetimeMs`: 0 means no expiry, and `undefined` means that the expiry has passed. */
  readonly ttlMs: number | undefined;
  /** The date from which `ttlMs` was computed, if the caller gave one. */
  readonly expiresAtMs?: number | undefined;
  readonly omitPrevious: boolean;
  readonly ignoreQuota?: boolean | undefined;
}

export function conditionalWrite<T>(
  write: ConditionalWrite,
  bounds: Bounds,
  decode: (response: ResponseOf<'putIf'>) => T,
): Operation<T> {
  const { key, value, ttlMs, expiresAtMs, omitPrevious, ifVersion, presence, keepTtl, ignoreQuota } = write;
  const ifAbsent = ifVersion === undefined && presence === undefined;
  const ifPresent = presence !== undefined || undefined;
  const ifDigest = presence?.digest === undefined ? undefined : Buffer.from(presence.digest, 'hex');
  // A value that has expired already only removes the one that it replaces.
  if (value === undefined || (ttlMs === undefined && !ifAbsent)) {
    const request = { key, omitPrevious, ifVersion, ifPresent, ifDigest, stampAbove: 0, stampNotAfter: 0 };
    return new Update('deleteIf', request, bounds, decode);
  }
  const request = {
    key,
    value,
    ttlMs: ttlMs ?? expiredTtlMs,
    omitPrevious,
    ifAbsent,
    ifVersion,
    ifPresent,
    ifDigest,
    keepTtl,
    urgent: bounds.isUrgent,
    ignoreQuota: ignoreQuota === true || undefined,
    stampAbove: 0,
    stampNotAfter: 0,
  };
  return new Update('putIf', request, bounds, decode).expiringAt(expiresAtMs);
}
