/**
 * Stored expiries are dates of the cluster's clock, while commands compute with the gateway's. So each expiry that is read is moved by the
 * difference between the two. Writes need no correction, because the client sends the time that is left.
 */
import { KvError, type NodeStatus } from '@kv/client';
import { Distance } from '@kv/streams';

import { checkIntervalMs, clockProbeMs, clocksAgreeMs, clockToleranceMs, outageMs } from '../limits.js';
import type { Client, ResolvedPorts } from '../ports.js';
import type { Entry } from '../values/value.js';

/** Three members can outvote one wrong clock. */
const askedMembersMax = 3;

export class ClockOffset {
  readonly #endpoints: readonly string[];
  readonly #ports: Pick<ResolvedPorts, 'clock' | 'sleep'>;
  readonly #onStatus: ((status: NodeStatus) => void) | undefined;
  readonly #distancesById = new Map<string, Distance>();
  /** How far the gateway's clock is ahead of the cluster's. */
  #aheadMs = 0;
  #isConfirmed = false;
  #mayLackQuorum = false;
  /** The wall clock minus the monotonic clock when `#aheadMs` was measured. It changes when the wall clock is set. */
  #originMs = Infinity;
  #askedAtMs = -Infinity;
  #measuring: Promise<void> | undefined;

  /** @param onStatus gets the whole answer of each node that is asked for its time */
  constructor(
    endpoints: readonly string[],
    ports: Pick<ResolvedPorts, 'clock' | 'sleep'>,
    onStatus?: (status: NodeStatus) => void,
  ) {
    this.#onStatus = onStatus;
    this.#endpoints = endpoints;
    this.#ports = ports;
  }

  /** Returns the entry with its expiry by the gateway's clock. It waits only after a start, a sleep or a jump of that clock. @throws KvError */
  localized(
    entry: Entry | undefined,
    client: Client,
    timeLeftMs: () => number,
  ): Entry | undefined | Promise<Entry | undefined> {
    if (this.canMove(entry)) return this.moved(entry);
    return this.learn(client, timeLeftMs).then(() => this.moved(entry));
  }

  /** Measures the offset, unless it is known. @throws KvError */
  async learn(client: Client, timeLeftMs: () => number): Promise<void> {
    if (this.isKnown) return;
    this.#originMs = Infinity;
    await Promise.race([this.#measure(client), this.#ports.sleep(timeLeftMs())]);
    if (this.#originMs === Infinity)
      throw new KvError('unavailable', 'no node has reported its time yet', { outcome: 'not-applied' });
  }

  /** Returns the cluster's time in whole Unix milliseconds. */
  get clusterNowMs(): number {
    return Math.round(this.#ports.clock.nowMs() - this.#aheadMs);
  }

  /** Returns the round trip to the farthest node that has told its time, or 0. */
  get farthestRoundTripMs(): number {
    return Math.max(0, ...Array.from(this.#distancesById.values(), ({ estimateMs }) => estimateMs));
  }

  /** Returns whether the last measurement has found so many members down that some keys may have no quorum. */
  get mayLackQuorum(): boolean {
    return this.#mayLackQuorum;
  }

  /** Returns whether `moved` is right for this entry without a new measurement. */
  canMove(entry: Entry | undefined): boolean {
    return entry?.expiresAtMs === undefined || this.isKnown;
  }

  moved(entry: Entry | undefined): Entry | undefined {
    if (entry?.expiresAtMs === undefined || this.#aheadMs === 0) return entry;
    return { ...entry, expiresAtMs: entry.expiresAtMs + this.#aheadMs };
  }

  /** Measures again in the background, if that is due. */
  refresh(client: Client, monotonicMs: number): void {
    if (monotonicMs - this.#askedAtMs >= checkIntervalMs) void this.#measure(client);
  }

  get isKnown(): boolean {
    const { clock } = this.#ports;
    const monotonicMs = clock.monotonicMs();
    const jumpMs = Math.abs(clock.nowMs() - monotonicMs - this.#originMs);
    return jumpMs <= clockToleranceMs && monotonicMs - this.#askedAtMs <= outageMs;
  }

  #measure(client: Client): Promise<void> {
    const { clock } = this.#ports;
    return (this.#measuring ??= this.#askNodes(client).then(({ offsets, isConfirmed }) => {
      const isWeaker = this.isKnown && this.#isConfirmed && !isConfirmed;
      const changeOf = (aheadMs: number): number => Math.abs(aheadMs - this.#aheadMs);
      if (offsets.length > 0 && !isWeaker) {
        this.#aheadMs = offsets.sort((one, other) => changeOf(one) - changeOf(other))[0]!;
        this.#isConfirmed = isConfirmed;
        this.#originMs = clock.nowMs() - clock.monotonicMs();
      }
      this.#askedAtMs = clock.monotonicMs();
      this.#measuring = undefined;
    }));
  }

  /** Resolves as soon as two nodes agree, and otherwise with all answers. Behind a NAT only the endpoints can be reached. */
  #askNodes(client: Client): Promise<{ offsets: number[]; isConfirmed: boolean }> {
    const { clock } = this.#ports;
    const options = { timeoutMs: clockProbeMs };
    const byNode = new Map<string, number>();
    return new Promise((resolve) => {
      const ask = async (endpoint: string): Promise<void> => {
        const askedAtMs = clock.monotonicMs();
        const status = await client.status(endpoint, options);
        const { id, serving, serverTimeMs } = status;
        this.#onStatus?.(status);
        if (!serving || byNode.has(id)) return;
        const roundTripMs = clock.monotonicMs() - askedAtMs;
        if (!this.#distancesById.has(id)) this.#distancesById.set(id, new Distance());
        this.#distancesById.get(id)!.observe(roundTripMs, { isBusy: client.needsDrain });
        const aheadMs = this.#steadied(clock.nowMs() - serverTimeMs, roundTripMs);
        const other = [...byNode.values()].find((each) => Math.abs(each - aheadMs) <= clocksAgreeMs);
        if (other !== undefined) resolve({ offsets: [other, aheadMs], isConfirmed: true });
        byNode.set(id, aheadMs);
      };
      const askMembers = async (): Promise<unknown> => {
        const { members, replicationFactor } = await client.describe(options);
        const addresses = members.filter(({ state }) => state === 'up').map(({ address }) => address);
        this.#mayLackQuorum = members.length - addresses.length >= replicationFactor / 2;
        const others = addresses.slice(0, askedMembersMax).filter((each) => !this.#endpoints.includes(each));
        return Promise.allSettled(others.map(ask));
      };
      void Promise.allSettled([...this.#endpoints.map(ask), askMembers()]).then(() =>
        resolve({ offsets: [...byNode.values()], isConfirmed: false }),
      );
    });
  }

  /** Prefers no offset, and then the present one, where the measurement allows it. Otherwise EXPIRETIME would vary from call to call. */
  #steadied(aheadAtAnswerMs: number, roundTripMs: number): number {
    const measuredMs = Math.round(aheadAtAnswerMs - roundTripMs / 2);
    const errorMs = clockToleranceMs + roundTripMs / 2;
    return [0, this.#aheadMs].find((aheadMs) => Math.abs(aheadMs - measuredMs) <= errorMs) ?? measuredMs;
  }
}
