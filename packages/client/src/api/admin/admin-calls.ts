import { checkedSignal, checkNames, namesOf, throwIfAborted } from '@kv/arguments';
import { isKvError, KvError } from '@kv/errors';
import {
  type ClusterDescription,
  clusterDescriptionOf,
  type DescribeResponse,
  type ExplainResponse,
  type NodeStatus,
  nodeStatusOf,
  type NodeVitals,
  type StatusResponse,
} from '@kv/proto';

import { keyBytes, prefixBytes } from '../../arguments/bounded-bytes.js';
import type { AnyEncoding, Encodable } from '../../arguments/encoding.js';
import { callerOptionNames } from '../../arguments/option-names.js';
import { topMsMax, usageTimeoutMs } from '../../limits.js';
import type { EndpointPool } from '../../nodes/pool/endpoint-pool.js';
import type { Attempts } from '../../operations/attempts.js';
import { Call, type CallRequest, offered } from '../../operations/kinds/call.js';
import { type CallerOptions, checkedTimeoutMs, type ResolvedOptions } from '../../options.js';
import { checkedEndpoint } from '../../transport/parse-endpoints.js';
import { type KeyExplanation, keyExplanationOf } from './diagnosis.js';
import { type ChangePlan, changeRequestOf, type MemberChange } from './member-change.js';
import type { ClusterTraffic, ClusterUsage, TopOptions, UsageOptions } from './usage.js';

const usageOptions = { signal: true, timeoutMs: true, prefix: true } as const;
const usageOptionNames = namesOf<UsageOptions>(usageOptions);
const topOptionNames = namesOf<TopOptions>({ ...usageOptions, durationMs: true });
const changeNames = namesOf<MemberChange>({
  add: true,
  remove: true,
  replicationFactor: true,
  recover: true,
  rebalance: true,
  dryRun: true,
});

export interface AdminPorts {
  readonly endpoints: EndpointPool;
  readonly attempts: Attempts;
}

/** Once one node has reported its evicted prefixes, the others get this long. */
const stragglerMs = 300;

/** The calls of `KvClient` that inspect or change the cluster itself. */
export class AdminCalls<K extends AnyEncoding> {
  readonly #options: Pick<ResolvedOptions<K, AnyEncoding>, 'keys' | 'timeoutMs'>;
  readonly #ports: AdminPorts;

  constructor(options: Pick<ResolvedOptions<K, AnyEncoding>, 'keys' | 'timeoutMs'>, ports: AdminPorts) {
    this.#options = options;
    this.#ports = ports;
  }

  async ready(options: CallerOptions): Promise<void> {
    checkNames(options, callerOptionNames);
    const send: Send<void> = async ({ connection, endpoint }, call) => {
      const { serving: isServing } = await connection.status({}, call);
      if (!isServing)
        throw new KvError('unavailable', `${endpoint} answers, but is not ready for requests yet`);
    };
    await this.#call('ready', options, { send, needs: 'patience' }).catch((error: unknown) => {
      if (!isKvError(error) || error.code !== 'unavailable') throw error;
      throw new KvError('timeout', `the cluster is not ready: ${error.message}`, { cause: error });
    });
  }

  async describe(options: CallerOptions): Promise<ClusterDescription> {
    checkNames(options, callerOptionNames);
    const send: Send<DescribeResponse> = ({ connection }, call) => connection.describe({}, call);
    return clusterDescriptionOf(await this.#call('describe', options, { send, needs: 'any-cluster' }));
  }

  async status(endpoint: string, options: CallerOptions): Promise<NodeStatus> {
    checkNames(options, callerOptionNames);
    const first = this.#ports.endpoints.member(checkedEndpoint(endpoint)).base;
    const send: Send<StatusResponse> = ({ connection }, call) => connection.status({}, call);
    return nodeStatusOf(await this.#call('status', options, { send, first, isRetried: false }));
  }

  async evictedPrefixes(prefix: string | undefined, options: CallerOptions): Promise<string[]> {
    checkNames(options, callerOptionNames);
    const send: Send<StatusResponse> = ({ connection }, call) => connection.status({}, call);
    const status = await this.#call('status', options, { send });
    const bounds = { signal: options.signal, timeoutMs: stragglerMs };
    const others = await Promise.all(
      this.#ports.endpoints.nodes.map(({ base }) =>
        this.#call('status', bounds, { send, first: base, isRetried: false }).catch(() => undefined),
      ),
    );
    if (options.signal !== undefined) throwIfAborted(options.signal);
    const evicted = new Set([status, ...others].flatMap((each) => each?.eviction?.prefixes ?? []));
    return [...evicted].filter(
      (each) => prefix === undefined || each.startsWith(prefix) || prefix.startsWith(each),
    );
  }

  async vitals(endpoint: string, options: CallerOptions): Promise<NodeVitals> {
    checkNames(options, callerOptionNames);
    const first = this.#ports.endpoints.member(checkedEndpoint(endpoint)).base;
    const send: Send<NodeVitals> = ({ connection }, call) => offered(connection.vitals?.({}, call), 'vitals');
    return this.#call('vitals', options, { send, first, isRetried: false });
  }

  async explain(key: Encodable<K>, options: CallerOptions): Promise<KeyExplanation> {
    checkNames(options, callerOptionNames);
    const request = { key: keyBytes(this.#options.keys, key) };
    const send: Send<ExplainResponse> = ({ connection }, call) =>
      offered(connection.explain?.(request, call), 'explain');
    return keyExplanationOf(await this.#call('explain', options, { send }));
  }

  async usage(options: UsageOptions): Promise<ClusterUsage> {
    checkNames(options, usageOptionNames);
    const { prefix = '', timeoutMs = usageTimeoutMs } = options;
    const request = { prefix: prefixBytes(this.#options.keys, prefix) };
    const send: Send<ClusterUsage> = ({ connection }, call) =>
      offered(connection.usage?.(request, call), 'usage');
    return this.#call('usage', { ...options, timeoutMs }, { send });
  }

  async top(options: TopOptions): Promise<ClusterTraffic> {
    checkNames(options, topOptionNames);
    const { prefix = '', durationMs = 1_000, timeoutMs = usageTimeoutMs } = options;
    if (!Number.isInteger(durationMs) || durationMs < 1 || durationMs > topMsMax)
      throw new KvError('invalid-argument', `durationMs must be a whole number from 1 to ${topMsMax}`);
    const request = { prefix: prefixBytes(this.#options.keys, prefix), durationMs };
    const send: Send<ClusterTraffic> = ({ connection }, call) =>
      offered(connection.top?.(request, call), 'top');
    return this.#call('top', { ...options, timeoutMs }, { send });
  }

  async changeMembers(change: MemberChange, options: CallerOptions): Promise<ChangePlan> {
    checkNames(change, changeNames);
    checkNames(options, callerOptionNames);
    const request = changeRequestOf(change);
    const send: Send<ChangePlan> = ({ connection }, call) =>
      offered(connection.change?.(request, call), 'membership changes');
    return this.#call('changeMembers', options, { send, isRetried: false });
  }

  #call<R>(
    name: string,
    { signal, timeoutMs = this.#options.timeoutMs }: CallerOptions,
    request: CallRequest<R>,
  ): Promise<R> {
    const bounds = { timeoutMs: checkedTimeoutMs(timeoutMs), signal: checkedSignal(signal) };
    return this.#ports.attempts.run(new Call(name, request, bounds));
  }
}

type Send<R> = CallRequest<R>['send'];
