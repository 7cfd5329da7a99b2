/**
 * Tracks which nodes there are, and which of them may be used: those that passed a health check (`health.ts`) and belong to the client's
 * cluster (`choose-cluster.ts`). It stays with an endpoint that works, and moves to the next when that one fails. Where it begins is
 * random, so that many clients with the same list spread over the nodes. A nearer node (`health/nearness.ts`) takes its place while that answers.
 */
import { backoffMs } from '@kv/arguments';
import { KvError } from '@kv/errors';
import type { CheckResponse, DescribeResponse, StatusResponse } from '@kv/proto';

import { channels, type ConnectionEvent, publishEvent } from '../../diagnostics.js';
import { busyClientOperations, memberRetryMsFirst, memberRetryMsMax } from '../../limits/health.js';
import type { ClientTransport } from '../../transport/transport.js';
import { ClientState } from '../estimates/client-state.js';
import type { TimestampBounds } from '../estimates/timestamp-bounds.js';
import { DistanceChecks } from '../health/distance-checks.js';
import { closedError, failedAt } from '../health/failure.js';
import { type Cluster, clusterOf, type Health, healthOf } from '../health/health.js';
import { type Contact, Member, type MemberPorts } from '../health/member.js';
import { markBesideClient, nearestOf } from '../health/nearness.js';
import { TimedCalls } from '../health/timed-calls.js';
import { belongsTo, castsDoubt, chooseCluster, conflictOf, foreignError } from './choose-cluster.js';
import type { NodeListener } from './node-listener.js';
import { Outage } from './outage.js';
import { OwnZone } from './own-zone.js';
import { Search } from './search.js';

export interface EndpointPoolOptions {
  readonly endpoints: readonly string[];
  /** Whether the other members of the cluster may be used as well. */
  readonly usesMembers: boolean;
  readonly zone: string | undefined;
}

export interface EndpointPoolPorts extends Omit<MemberPorts, 'client'> {
  readonly transport: ClientTransport;
  readonly timestamps: TimestampBounds;
  readonly listener: NodeListener;
  readonly warn: (message: string) => void;
}

export class EndpointPool {
  readonly outage = new Outage();
  readonly client = new ClientState();
  readonly #usesMembers: boolean;
  readonly #ports: EndpointPoolPorts;
  /** The members by address. The endpoints that the application listed come first. */
  readonly #members = new Map<string, Member>();
  readonly #listed: readonly Member[];
  readonly #calls: TimedCalls;
  readonly #search: Search;
  readonly #zone: OwnZone;
  readonly #distances = new DistanceChecks(this);
  /** A random number, by which clients spread over equally good nodes. */
  readonly #draw: number;
  #cluster: Cluster | undefined;
  #current: number;
  /** A node that is nearer than the current endpoint. */
  #nearer: Member | undefined;
  /** The node that has failed an operation last, until it is used again. */
  #blamed: Member | undefined;
  #detectThawAtMs = -Infinity;
  #checkUnusedAtMs = -Infinity;
  #operationsSinceCheck = 0;
  #keepsProcessAlive = true;
  #isClosed = false;

  constructor({ endpoints, usesMembers, zone }: EndpointPoolOptions, ports: EndpointPoolPorts) {
    this.#usesMembers = usesMembers;
    this.#ports = ports;
    this.#listed = endpoints.map((endpoint) => this.member(endpoint));
    this.#zone = new OwnZone(zone, ports);
    this.#draw = ports.random.uint32();
    this.#current = this.#draw % endpoints.length;
    this.#calls = new TimedCalls(ports.timers, this.client);
    this.#search = new Search({
      ...ports,
      // A node that refuses for a reason of its own passes every health check, so an only endpoint would be found again and again.
      candidates: () =>
        this.#candidates.sort((a, b) => Number(a === this.#blamed) - Number(b === this.#blamed)),
      checkHealth: (member) => this.#checkHealthOnce(member),
      conclude: (beganAtMs) => this.#conclude(beganAtMs),
    });
  }

  get size(): number {
    return this.#listed.length;
  }

  /** All nodes that the client may call, whether they answer or not. */
  get nodes(): readonly Member[] {
    return this.#isClosed ? [] : this.#candidates;
  }

  /** The current endpoint or a nearer node, if it is known to answer. */
  get known(): Contact | undefined {
    return this.#nearer?.usable ?? this.#listed[this.#current]!.usable;
  }

  /** What a time-out for one answer of the farthest node grows by. */
  get allowanceMs(): number {
    return Math.max(...this.#candidates.map(({ roundTrip }) => roundTrip.allowanceMs));
  }

  /** An endpoint that answers, whatever its cluster. The largest cluster is preferred, since a stray node is alone. */
  get ofAnyCluster(): Contact | undefined {
    const sizeOf = ({ health }: Member): number => health?.cluster.addresses.length ?? 0;
    const answering = this.#listed.filter(({ health }) => health !== undefined);
    return answering.sort((a, b) => sizeOf(b) - sizeOf(a))[0]?.base;
  }

  /** Returns `known`, or the next node that is known to answer, members of the cluster included. */
  reachable(): Contact | undefined {
    if (this.#nearer?.usable !== undefined) return this.#nearer.usable;
    const candidates = this.#candidates;
    const member =
      candidates.find(({ usable }) => usable) ?? candidates.find(({ contact }) => contact !== undefined);
    if (member === undefined) return undefined;
    // The current one may only be slower to answer. Moving would bring all clients to the fastest node.
    const isAwaited = this.#listed[this.#current]!.healthCheck !== undefined;
    if (!isAwaited && this.#listed.includes(member)) this.#current = this.#listed.indexOf(member);
    return member.contact;
  }

  /**
   * A node that can be used, after a search if none is known. Rejects with `unavailable` if none answers, and
   * with `invalid-argument` if the endpoints belong to different clusters.
   */
  acquire(timeoutMs: number): Promise<Contact> {
    const contact = this.reachable();
    if (contact !== undefined) return Promise.resolve(contact);
    return this.#search.find({ compares: this.#cluster === undefined, timeoutMs });
  }

  /** Stops using a contact that has failed, until it passes a health check again. */
  blame(contact: Contact, cause: unknown): void {
    const { member } = contact;
    // A different contact means that the node has answered since, so the failure is out of date.
    if (member.contact !== contact) return;
    this.#blamed = member;
    this.#lose(member, cause);
  }

  /** Stops using a sick node, and returns whether it did. Without another node that answers, the sick one is still the best. */
  leave(contact: Contact, cause: KvError): boolean {
    if (this.alternativeTo(contact) === undefined) return false;
    this.blame(contact, cause);
    return true;
  }

  /** Returns whether the node has failed since this contact was chosen, and has passed no health check yet. */
  hasFailed(contact: Contact): boolean {
    const { member } = contact;
    return member.contact === undefined && contact !== member.base;
  }

  /** Returns another node that is known to answer and is not sick, if there is one. */
  alternativeTo({ queue }: Contact): Contact | undefined {
    for (const member of this.#members.values()) {
      const contact = member.usable;
      if (contact !== undefined && contact.queue !== queue && member.health?.isSick !== true) return contact;
    }
    return undefined;
  }

  /** Returns the member at this address, and creates it if needed. The address need not be listed or reachable. */
  member(endpoint: string): Member {
    const known = this.#members.get(endpoint);
    if (known !== undefined) return known;
    const connection = this.#ports.transport.connect(endpoint);
    if (!this.#keepsProcessAlive) connection.unref?.();
    const member = new Member(endpoint, connection, { ...this.#ports, client: this.client });
    // The next connection may lead to another cluster, and no operation would fail to show that.
    connection.onDisconnect?.(() => this.#lose(member, disconnected()));
    this.#members.set(endpoint, member);
    return member;
  }

  /**
   * Returns the member's contact if it is usable. Otherwise a health check runs in the background, so it may be usable next time.
   */
  reach(member: Member): Contact | undefined {
    if (member.contact !== undefined || member.healthCheck !== undefined) return member.usable;
    if (this.#ports.clock.monotonicMs() < member.retryAtMs) return undefined;
    void this.#checkHealthOnce(member).then(() => this.#noteHealthCheck(member));
    return undefined;
  }

  /** Called when an operation begins. It asks the connections at most once in a millisecond, because they read the clocks. */
  renewIfThawed(nowMs: number): void {
    if (nowMs < this.#detectThawAtMs) return;
    this.#detectThawAtMs = nowMs + 1;
    for (const { base } of this.#members.values()) base.connection.renewIfThawed?.();
  }

  /** Called when an operation begins. It checks unused endpoints now and then, since one may come up in another cluster, or be nearer. */
  checkUnused(nowMs: number, overload: { wasSeenLately(atMs: number): boolean }): void {
    this.#operationsSinceCheck += 1;
    if (this.#operationsSinceCheck === busyClientOperations) this.client.busyAtMs = nowMs;
    if (nowMs < this.#checkUnusedAtMs || this.#cluster === undefined) return;
    this.#operationsSinceCheck = 0;
    this.#checkUnusedAtMs = nowMs + memberRetryMsFirst;
    for (const member of this.#listed) this.reach(member);
    for (const { stalls } of this.#members.values()) stalls.review(nowMs);
    // Under overload a call would measure queues, and lengthen them.
    if (this.#usesMembers && !overload.wasSeenLately(nowMs)) this.#distances.run(this.#candidates, nowMs);
    if (this.#zone.isAwaited) this.#ports.listener.onRingInDoubt();
    this.findNearer();
  }

  /** The client's cluster as this node sees it. Rejects if the node has become one of another cluster. */
  async describe(contact: Contact): Promise<DescribeResponse> {
    const response = await this.#calls.run(contact, (call) => contact.connection.describe({}, call));
    if (this.#learn(clusterOf(response))) return response;
    const error = new KvError('unavailable', `${contact.endpoint}: another cluster answers there`);
    this.blame(contact, error);
    throw error;
  }

  status(contact: Contact): Promise<StatusResponse> {
    return this.#calls.run(contact, (call) => contact.connection.status({}, call));
  }

  check(contact: Contact): Promise<CheckResponse> {
    return this.#calls.check(contact, {});
  }

  /** From now on no connection keeps the process alive. */
  unref(): void {
    this.#keepsProcessAlive = false;
    for (const { base } of this.#members.values()) base.connection.unref?.();
  }

  close(): void {
    this.#isClosed = true;
    this.#calls.close();
    this.#search.rest();
    for (const member of this.#members.values()) {
      member.fail();
      member.streamMonitor.close();
      member.quorumMonitor.close();
      member.base.connection.close();
    }
  }

  get #named(): Member[] {
    const addresses = this.#usesMembers ? (this.#cluster?.addresses ?? []) : [];
    return addresses.map((address) => this.member(address));
  }

  /** The nodes to try, in order of preference. */
  get #candidates(): Member[] {
    const listed = this.#listed;
    return [...new Set([...listed.slice(this.#current), ...listed, ...this.#named])];
  }

  /** Only the client's zone leads away from the listed endpoints, since an application may list a node in order to ask that one. */
  findNearer(): void {
    const current = this.#listed[this.#current]!;
    const others = [...this.#listed, ...this.#named.filter(({ isInZone }) => isInZone)].filter(
      ({ usable }) => usable,
    );
    const nearest = nearestOf([...new Set([current, ...others])]);
    this.#nearer = nearest.includes(current) ? undefined : nearest[this.#draw % nearest.length];
    if (this.#usesMembers) markBesideClient(this.#candidates);
  }

  /** Ends a search: chooses the cluster and returns a node of it, or throws the reason why none can be used. */
  #conclude(beganAtMs: number): Contact {
    if (this.#isClosed) throw closedError('not-applied');
    this.#use(chooseCluster(this.#cluster, { listed: this.#listed, named: this.#named }));
    const candidates = this.#candidates;
    const own = candidates.filter(
      ({ health }) => health !== undefined && belongsTo(health.cluster, this.#cluster),
    );
    // A node that does not serve yet can still describe itself, and say what it waits for. Only a member can recover the cluster.
    const contact = this.reachable() ?? (own.find(({ health }) => health!.isMember) ?? own[0])?.base;
    if (contact !== undefined) return contact;
    const failures = candidates.map((member) => member.failure ?? failedAt(member.base, noAnswerYet()));
    const refusal =
      (this.#cluster === undefined ? conflictOf(this.#listed) : undefined) ?? refusalIn(failures);
    if (refusal !== undefined) throw refusal;
    const reached = candidates.filter(({ wasOfCluster }) => wasOfCluster);
    const isLoneEndpoint = reached.length === 1 && this.#cluster!.addresses.length > 1;
    this.outage.confirm({ beganAtMs, endedAtMs: this.#ports.clock.monotonicMs() }, isLoneEndpoint);
    const message = `no endpoint answers: ${failures.map((failure) => failure.message).join('; ')}`;
    throw new KvError('unavailable', message, { outcome: 'not-applied' });
  }

  /** Switches the client to another cluster, or forgets the current one. */
  #use(cluster: Cluster | undefined): void {
    if (cluster === this.#cluster) return;
    this.#cluster = cluster;
    this.#ports.listener.onClusterLeft();
    for (const member of this.#members.values()) member.forgetCluster();
    // The current endpoint comes last, so that its clock stands in for those that are not known.
    for (const member of this.#candidates.reverse()) this.#accept(member);
  }

  /** Returns whether this describes the client's cluster, and adopts the description unless it is older than the known one. */
  #learn(cluster: Cluster): boolean {
    if (!belongsTo(cluster, this.#cluster)) return false;
    const isOlder = cluster.epoch < this.#cluster!.epoch;
    if (!isOlder) this.#cluster = cluster;
    this.#zone.locate(this.#members.values(), this.#cluster!);
    if (isOlder) return true;
    for (const member of this.#members.values())
      if (member.contact && member.health && !belongsTo(member.health.cluster, cluster))
        this.#lose(member, foreignError(member.health.cluster, cluster));
    return true;
  }

  #checkHealthOnce(member: Member): Promise<void> {
    if (this.#isClosed) return Promise.resolve();
    member.healthCheck ??= this.#checkHealth(member).finally(() => {
      member.healthCheck = undefined;
    });
    return member.healthCheck;
  }

  async #checkHealth(member: Member): Promise<void> {
    const { endpoint, connection } = member.base;
    const { clock } = this.#ports;
    const mayBeProxy = this.#cluster?.addresses.includes(endpoint) !== true;
    const beganAtMs = clock.monotonicMs();
    let health: Health;
    try {
      health = await this.#calls.run(member.base, (call) =>
        healthOf(connection, { ...call, mayBeProxy }, this.#ports),
      );
    } catch (error) {
      member.healthCheckFailed(clock.monotonicMs() - beganAtMs);
      this.#refuse(member, error);
      return;
    }
    const nowMs = clock.monotonicMs();
    member.healthCheckAnswered(health, nowMs);
    member.allowForProxy(health.cluster, nowMs - beganAtMs);
    this.#accept(member);
  }

  /** Puts a node that answered to use, if it serves the client's cluster. */
  #accept(member: Member): void {
    const { health } = member;
    if (health === undefined || this.#cluster === undefined) return;
    if (!this.#learn(health.cluster)) {
      if (this.#candidates.some(({ contact }) => contact !== undefined))
        member.strayClusterId = health.cluster.id;
      this.#refuse(member, foreignError(health.cluster, this.#cluster));
      if (this.#listed.includes(member) && castsDoubt(member, this.#cluster)) this.#use(undefined);
      return;
    }
    member.wasOfCluster = true;
    this.outage.end();
    // A sick node is still the best one if all others are down: it serves level ONE, and its errors say what is missing.
    const isAvoided = health.isSick && this.alternativeTo(member.base) !== undefined;
    // A node that does not serve may be waiting because its clock was far ahead. Its time must not be used for bounds.
    if (health.isServing && !isAvoided) {
      this.#ports.timestamps.observe(member.clock, health.serverTime, health.toldAtMs);
      member.putToUse();
      if (member === this.#blamed) this.#blamed = undefined;
      this.findNearer();
      publish(member, 'up');
    } else this.#moveFrom(member);
  }

  #refuse(member: Member, error: unknown): void {
    member.failure = failedAt(member.base, error);
    publish(member, 'down', error);
    this.#moveFrom(member);
  }

  #lose(member: Member, cause: unknown): void {
    const wasInUse = member.contact !== undefined;
    member.fail();
    if (!wasInUse) return;
    // The node may have been replaced.
    if (member.isInZone || this.client.farthestMs > 0) this.#ports.listener.onRingInDoubt();
    publish(member, 'down', cause);
    this.#moveFrom(member);
  }

  #noteHealthCheck(member: Member): void {
    member.failures = member.contact === undefined ? member.failures + 1 : 0;
    if (member.failures === 0) return;
    const pauseMs = backoffMs(member.failures - 1, { firstMs: memberRetryMsFirst, maxMs: memberRetryMsMax });
    member.retryAtMs = this.#ports.clock.monotonicMs() + pauseMs;
  }

  #moveFrom(member: Member): void {
    // Only the first of many operations that fail together moves on; the others would skip a healthy endpoint.
    if (this.#listed[this.#current] === member) this.#current = (this.#current + 1) % this.size;
  }
}

function disconnected(): KvError {
  return new KvError('unavailable', 'the connection to the node has ended');
}

function noAnswerYet(): KvError {
  return new KvError('timeout', 'no answer yet');
}

/** Finds a wrong token or a node that is too old among the failures. Either ends the operation, because waiting does not mend it. */
function refusalIn(failures: readonly KvError[]): KvError | undefined {
  const refusal = failures.find(
    ({ code, reason }) => code === 'unauthenticated' || reason === 'release-too-old',
  );
  return (
    refusal && new KvError(refusal.code, refusal.message, { outcome: 'not-applied', reason: refusal.reason })
  );
}

function publish({ base: { endpoint } }: Member, state: 'up' | 'down', error?: unknown): void {
  if (!channels.connection.hasSubscribers) return;
  const event: ConnectionEvent = { endpoint, state, error };
  publishEvent(channels.connection, event);
}
