/**
 * Finds out what became of a proposed version that an owner may have stored (rule *Write recovery*). The write must keep that version if
 * anybody may have read it. It must get another one if the version lies below a write that had ended before it began. At most one of the
 * two is true, because a version is stored only once it is as good as a ticket (rule *Fast path*).
 *
 *     strong read ── nothing newer ─────────────────────────────> proven: the write goes on with the version as its ticket
 *          └─ ask the owners ── one has seen it ────────────────> proven
 *                   ├─ all deny it, or a quorum without promises > void: the client asks for a ticket
 *                   └─ otherwise ───────────────────────────────> traced like an expired ticket, which may end `unknown`
 */
import { KvError } from '@kv/errors';
import { compareVersions, zeroTimestamp } from '@kv/hlc';

import { uncertainError } from '../../errors.js';
import type { RecallRequest, Recollection } from '../../ports.js';
import { serverTime } from '../../replica/times.js';
import type { Caller, RunningOperation } from '../caller.js';
import type { CheckedWrite } from '../check-request.js';
import { type Context, ownersOf, partitionOfKey, requiredFor } from '../context.js';
import { Operation } from '../operation.js';
import type { CallOptions, WriteResult } from '../requests.js';
import { ExpiredTicket } from './expired-ticket.js';

interface WriteRecoveryPorts {
  /** Returns the context of the newest view. */
  readonly newest: () => Context;
  /** Sends the write with its proposed version as a ticket. */
  readonly asTicket: (options: CallOptions, caller: Caller<WriteResult>) => RunningOperation;
}

/** `unusedBelow` has the meaning that it has in a `FenceRequest`. */
type Finding = 'proven' | 'void' | { readonly unusedBelow: number };

export class WriteRecovery extends Operation<never, never, WriteResult> {
  readonly #write: CheckedWrite;
  readonly #ports: WriteRecoveryPorts;

  constructor(
    write: CheckedWrite,
    ports: WriteRecoveryPorts,
    options: CallOptions,
    caller: Caller<WriteResult>,
  ) {
    super(ports.newest(), options, {
      resolve: (result) => caller.resolve(result),
      reject: (error) => caller.reject(uncertainError(error)),
    });
    this.#write = write;
    this.#ports = ports;
  }

  start(): void {
    this.context.counters.recoveredWrites += 1;
    this.#find()
      .then((finding) => this.#end(finding))
      .catch((error: unknown) => this.reject(error));
  }

  /** There is no core, so there are no effects. */
  protected execute(): void {}

  async #find(): Promise<Finding> {
    const { key, reserved } = this.#write;
    // The read also gives a newer record to a quorum, whose owners can then deny the version.
    const request = { key, consistency: 'linearizable' } as const;
    const { version } = await this.context.get(request, { timeoutMs: this.timeLeftMs() });
    // A key without a record may have had a delete anywhere below the purge floor.
    const newest = version ?? { timestamp: this.context.purgeFloor?.() ?? zeroTimestamp, node: 0 };
    return compareVersions(newest, reserved!) <= 0 ? 'proven' : this.#askOwners();
  }

  #askOwners(): Promise<Finding> {
    const context = this.#ports.newest();
    const { key, reserved } = this.#write;
    const { owners, joint } = ownersOf(context, partitionOfKey(context, key));
    const request = { key, version: reserved!, epoch: context.placement.epoch ?? 1 };
    const required = requiredFor(context, 'quorum');
    /** The first promises of the owners that deny the version, with the highest first. */
    const denials: number[] = [];
    const unusedBelow = (): number => (joint === undefined ? (denials[required - 1] ?? 0) : 0);
    const { promise, resolve, reject } = Promise.withResolvers<Finding>();
    const answers = owners.map(async (member) => {
      const recollection = await this.#ask(context, member, request);
      if (recollection === 'seen') resolve('proven');
      if (typeof recollection !== 'object') return;
      denials.push(recollection.firstPromise);
      // A subtraction would make NaN of two infinities.
      denials.sort((one, other) => Number(other > one) - Number(other < one));
      // If no owner has stored the version, no ballot can have built on it either.
      const isNowhere = joint === undefined && denials.length === owners.length;
      if (isNowhere || unusedBelow() === Infinity) resolve('void');
    });
    void Promise.allSettled(answers).then((all) => {
      const answered = all.filter(({ status }) => status === 'fulfilled').length;
      if (answered >= required) resolve({ unusedBelow: unusedBelow() });
      else reject(new KvError('unavailable', 'too few replicas have said whether they had stored the write'));
    });
    return promise;
  }

  #ask(
    { placement, versionMemory, forwarder }: Context,
    member: number,
    request: RecallRequest,
  ): Promise<Recollection> | undefined {
    if (member === placement.self) return versionMemory?.recall(request);
    return forwarder?.askToRecall?.(member, request, this.timeLeftMs());
  }

  #end(finding: Finding): void {
    const context = this.#ports.newest();
    const write = this.#write;
    const version = write.reserved!;
    if (finding === 'proven') this.handOver(this.#ports.asTicket);
    else if (finding === 'void') this.resolve(declinedResult(context, write, 'void'));
    else
      this.handOver(
        (options, caller) => new ExpiredTicket(context, { write, version, ...finding }, options, caller),
      );
  }
}

export function declinedResult(
  context: Context,
  { reserved }: CheckedWrite,
  declined: NonNullable<WriteResult['declined']>,
): WriteResult {
  context.counters.declinedWrites += 1;
  return { version: reserved!, previous: { kind: 'not-asked' }, serverTime: serverTime(context), declined };
}
