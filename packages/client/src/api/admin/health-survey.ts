/**
 * Finds out whether a client's operations can succeed. It asks every node for its status, and the first that answers for the
 * owners of the partitions. Trial reads would need rights on their keys, and would say nothing about writes.
 *
 * The nodes take a few seconds to notice that a peer has failed, so a member's silence counts for more than their word. But a
 * client behind a proxy or a broken link never hears from some members, and its operations still succeed through the others.
 * So the nodes' word counts for a member that this client has never reached, or has not reached for longer than they need. It
 * also counts for a far member to which the call had to connect first, which takes up to four round trips.
 */
import { checkedSignal, checkNames, listenToMany } from '@kv/arguments';
import { toKvError } from '@kv/errors';
import {
  type DescribeResponse,
  type Member as MemberMessage,
  MemberState,
  type StatusResponse,
} from '@kv/proto';
import { nearerByMs } from '@kv/streams';

import { callerOptionNames } from '../../arguments/option-names.js';
import { healthTimeoutMs } from '../../limits.js';
import { failureNoticedMs } from '../../limits/health.js';
import { failedAt } from '../../nodes/health/failure.js';
import type { Member } from '../../nodes/health/member.js';
import type { EndpointPool } from '../../nodes/pool/endpoint-pool.js';
import { type CallerOptions, checkedTimeoutMs, type ConsistencyLevel } from '../../options.js';
import type { TimePorts } from '../../ports.js';
import { type ClusterHealth, unhealthy, verdictOf } from './health-verdict.js';

export interface HealthSurveyOptions {
  readonly consistency: ConsistencyLevel;
  /** The endpoints that the application listed. */
  readonly listed: readonly string[];
}

export interface HealthSurveyPorts extends TimePorts {
  readonly endpoints: EndpointPool;
}

/** What one call of `health` has found so far. */
interface Round {
  readonly asked: Map<string, Member>;
  /** The nodes that had no connection when the call began. */
  readonly unconnected: readonly Member[];
  readonly statuses: StatusResponse[];
  readonly failures: string[];
  cluster?: DescribeResponse;
}

export class HealthSurvey {
  readonly #options: HealthSurveyOptions;
  readonly #ports: HealthSurveyPorts;
  readonly #silentSinceMs = new Map<Member, number>();

  constructor(options: HealthSurveyOptions, ports: HealthSurveyPorts) {
    this.#options = options;
    this.#ports = ports;
  }

  async run(options: CallerOptions): Promise<ClusterHealth> {
    checkNames(options, callerOptionNames);
    const { timeoutMs = healthTimeoutMs } = options;
    checkedTimeoutMs(timeoutMs);
    const signal = checkedSignal(options.signal);
    if (signal?.aborted === true) throw signal.reason;
    const { endpoints, timers } = this.#ports;
    const unconnected = endpoints.nodes.filter(({ health }) => health === undefined);
    const round: Round = { asked: new Map(), unconnected, statuses: [], failures: [] };
    let cleanUp = (): void => undefined;
    return new Promise<ClusterHealth>((resolve, reject) => {
      const conclude = (): void => {
        const failures = round.failures.join('; ') || `none has answered within ${timeoutMs} ms`;
        resolve(this.#verdict(round, { isFinal: true }) ?? unhealthy(`no node can be used: ${failures}`));
      };
      // A frozen node must not delay the answer if the others suffice.
      const onProgress = (): void => {
        const verdict = this.#verdict(round, { isFinal: false });
        if (verdict?.canWrite === true) resolve(verdict);
      };
      const onAbort = (): void => reject(signal!.reason as Error);
      if (signal !== undefined) listenToMany(signal, onAbort);
      const cancelTimer = timers.after(timeoutMs, conclude);
      cleanUp = () => {
        cancelTimer();
        signal?.removeEventListener('abort', onAbort);
      };
      endpoints
        .acquire(timeoutMs)
        .then(() => this.#askAll(round, onProgress))
        .then(conclude)
        .catch((error: unknown) => resolve(unhealthy(toKvError(error).message)));
    }).finally(() => cleanUp());
  }

  async #askAll(round: Round, onProgress: () => void): Promise<void> {
    const { endpoints, clock } = this.#ports;
    let described: Promise<unknown> = Promise.resolve();
    const ask = async (member: Member): Promise<void> => {
      const { base } = member;
      if (round.asked.has(base.endpoint)) return;
      round.asked.set(base.endpoint, member);
      // This lets the pool learn which members the client reaches, also if the application sends nothing else.
      endpoints.reach(member);
      try {
        round.statuses.push(await endpoints.status(base));
        this.#silentSinceMs.delete(member);
        // A description is large, so a node is asked for it only if those before it have failed.
        const describe = async () => (round.cluster ??= await endpoints.describe(base));
        await (described = described.then(describe, describe));
      } catch (error) {
        round.failures.push(failedAt(base, error).message);
        if (!this.#silentSinceMs.has(member)) this.#silentSinceMs.set(member, clock.monotonicMs());
      }
      onProgress();
      // The description may have named new members.
      await Promise.all(endpoints.nodes.map(ask));
    };
    await Promise.all(endpoints.nodes.map(ask));
  }

  /** Returns `undefined` as long as no node has described the cluster. */
  #verdict(round: Round, { isFinal }: { readonly isFinal: boolean }): ClusterHealth | undefined {
    const { cluster, asked } = round;
    if (cluster === undefined) return undefined;
    const nowMs = this.#ports.clock.monotonicMs();
    const isOutOfReach = ({ id, address }: MemberMessage): boolean => {
      const member = asked.get(address);
      if (member === undefined) return isFinal;
      const sinceMs = this.#silentSinceMs.get(member);
      if (isFinal && sinceMs === undefined && round.unconnected.includes(member) && isFar(id, round.statuses))
        return true;
      if (member.wasOfCluster || this.#options.listed.includes(address))
        return sinceMs !== undefined && nowMs - sinceMs > failureNoticedMs;
      return isFinal || sinceMs !== undefined;
    };
    const statuses = round.statuses.filter(({ clusterId }) => clusterId === cluster.clusterId);
    return verdictOf(
      {
        cluster,
        statuses,
        isPresumedUp: (member) => member.state === MemberState.UP && isOutOfReach(member),
      },
      this.#options.consistency,
    );
  }
}

function isFar(id: string, statuses: readonly StatusResponse[]): boolean {
  const roundTrips = statuses.flatMap((status) => status.roundTrips?.list ?? []);
  return roundTrips.some((each) => each.id === id && each.roundTripMs >= nearerByMs);
}
