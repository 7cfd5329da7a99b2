/**
 * Which nodes there are, and which of them answer. It stays with one that works, since another gives nothing but a new connection,
 * and moves to the next when one fails. Where it begins is random, so that many clients with the same list spread over the nodes.
 *
 * A node is asked for its status before anything else is sent to it, at first and after each failure: that gives the server time
 * that bounds of timestamps are made from, and a dead node is found before a write was handed to it, so that the write's outcome
 * stays certain.
 */
import { KvError, toKvError } from '@kv/errors';

import { RequestQueue } from './batching/request-queue.js';
import { channels, type ConnectionEvent } from './diagnostics.js';
import { closedError, failedAt } from './failure.js';
import {
  contactDoubtedMs,
  contactTimeoutMs,
  memberRetryMsFirst,
  memberRetryMsMax,
  searchStaggerMs,
  searchPauseMs,
} from './limits.js';
import type { SystemPorts } from './ports.js';
import type { TimestampBounds } from './timestamp-bounds.js';
import type { CallOptions, ClientConnection, ClientTransport } from './transport/transport.js';

/** A node that answered, and may be asked. */
export interface Contact {
  readonly endpoint: string;
  readonly connection: ClientConnection;
  readonly queue: RequestQueue;
}

/** A node that may be reached. */
export interface Member {
  /** Made once: what is under way after a failure is under way still. */
  readonly base: Contact;
  /** Set while it is known to answer, and to serve; another one after each failure. */
  contact?: Contact | undefined;
  /** The first call to it, shared by all that wait for it. */
  healthCheck?: Promise<Contact> | undefined;
  /** Of a member that a cluster named: it has to be of that cluster. */
  clusterId?: string | undefined;
  /** In the background it is not asked before, after so many failures in a row. */
  retryAtMs: number;
  failures: number;
}

export interface EndpointsPorts extends SystemPorts {
  readonly transport: ClientTransport;
  readonly timestamps: TimestampBounds;
}

export class Endpoints {
  readonly #ports: EndpointsPorts;
  /** Those that the caller named come first. */
  readonly #members = new Map<string, Member>();
  readonly #listed: readonly Member[];
  readonly #calls = new Set<AbortController>();
  #current: number;
  /** Shared by all operations that know of nobody. */
  #search: Promise<Contact> | undefined;
  #searchAgainAtMs = 0;
  #keepsProcessAlive = true;
  #isClosed = false;

  constructor(endpoints: readonly string[], ports: EndpointsPorts) {
    this.#ports = ports;
    this.#listed = endpoints.map((endpoint) => this.#memberAt(endpoint));
    this.#current = ports.random.uint32() % endpoints.length;
  }

  get size(): number {
    return this.#listed.length;
  }

  /** The current endpoint, if it is known to answer. */
  get known(): Contact | undefined {
    return this.#listed[this.#current]!.contact;
  }

  /** The current endpoint, or the next one that answers, members of the cluster included. `unavailable` once each failed. */
  acquire(): Promise<Contact> {
    const { clock } = this.#ports;
    if (this.#search !== undefined && clock.monotonicMs() < this.#searchAgainAtMs) return this.#search;
    const search = this.#find();
    this.#search = search;
    this.#searchAgainAtMs = Infinity;
    const over = (): void => {
      // Whoever comes soon after a search in vain shares its result: thousands may want to know.
      this.#searchAgainAtMs = this.known === undefined ? clock.monotonicMs() + searchPauseMs : 0;
    };
    search.then(over, over);
    return search;
  }

  /** The contact failed an operation: the next one goes elsewhere, and this one has to prove itself again. */
  blame(contact: Contact): void {
    const member = this.#memberAt(contact.endpoint);
    // Else it has answered again since, and the failure is of before.
    if (member.contact !== contact) return;
    member.contact = undefined;
    publish(member, 'down');
    this.#moveFrom(member);
    // What took one may have taken others: a connection that was idle since may be dead at the other end.
    const longAgoMs = this.#ports.clock.monotonicMs() - contactDoubtedMs;
    for (const other of this.#members.values()) {
      if (other.base.queue.heardAtMs <= longAgoMs) other.contact = undefined;
    }
  }

  /** This very endpoint, listed or not, whether it answers or not. */
  contactAt(endpoint: string): Contact {
    return this.#memberAt(endpoint).base;
  }

  /**
   * Its address is the cluster's word, and may mean another machine here: whoever answers there has to be of the same cluster,
   * unless the caller named that address.
   */
  member(address: string, clusterId: string): Member {
    const member = this.#memberAt(address);
    if (!this.#listed.includes(member)) member.clusterId = clusterId;
    return member;
  }

  /** If it is known to answer; else it is asked meanwhile, so that it may be next time. */
  reach(member: Member): Contact | undefined {
    if (member.contact !== undefined || member.healthCheck !== undefined || this.#isClosed)
      return member.contact;
    if (this.#ports.clock.monotonicMs() < member.retryAtMs) return undefined;
    const over = (): void => this.#noteChecked(member);
    this.#checkOnce(member).then(over, over);
    return undefined;
  }

  /** Runs a call that must be answered soon, and ends when this is closed. */
  async ask<T>(call: (options: CallOptions) => Promise<T>, timeoutMs = contactTimeoutMs): Promise<T> {
    const controller = new AbortController();
    const { signal } = controller;
    this.#calls.add(controller);
    const cancel = this.#ports.timers.after(timeoutMs, () =>
      controller.abort(new KvError('timeout', `no answer within ${timeoutMs} ms`)),
    );
    try {
      return await new Promise((resolve, reject) => {
        signal.addEventListener('abort', () => reject(signal.reason as Error));
        call({ signal, timeoutMs }).then(resolve, reject);
      });
    } finally {
      cancel();
      this.#calls.delete(controller);
    }
  }

  /** From now on no connection keeps the process alive. */
  unref(): void {
    this.#keepsProcessAlive = false;
    for (const { base } of this.#members.values()) base.connection.unref?.();
  }

  close(): void {
    this.#isClosed = true;
    for (const call of this.#calls) call.abort(closedError());
    for (const member of this.#members.values()) {
      member.contact = undefined;
      member.base.connection.close();
    }
  }

  #memberAt(endpoint: string): Member {
    const known = this.#members.get(endpoint);
    if (known !== undefined) return known;
    const connection = this.#ports.transport.connect(endpoint);
    if (!this.#keepsProcessAlive) connection.unref?.();
    const queue = new RequestQueue(connection, this.#ports);
    const member: Member = { base: { endpoint, connection, queue }, retryAtMs: -Infinity, failures: 0 };
    this.#members.set(endpoint, member);
    return member;
  }

  /** One after the other, without waiting long for any: a silent one must leave time for the next. */
  #find(): Promise<Contact> {
    const listed = this.#listed.map((_, index) => this.#listed[(this.#current + index) % this.size]!);
    const named = [...this.#members.values()].filter(({ clusterId }) => clusterId !== undefined);
    const nodes = [...listed, ...named];
    const known = nodes.find(({ contact }) => contact !== undefined)?.contact;
    if (known !== undefined) return Promise.resolve(known);
    const failures: KvError[] = [];
    let notServing: Contact | undefined;
    return new Promise((resolve, reject) => {
      let asked = 0;
      let open = nodes.length;
      let cancel = (): void => undefined;
      const over = (contact: Contact | undefined): void => {
        cancel();
        open -= 1;
        if (contact !== undefined) resolve(contact);
        else if (open > 0) next();
        // It can describe itself, and tells why it does not serve.
        else if (notServing !== undefined) resolve(notServing);
        else reject(noneFound(failures));
      };
      const next = (): void => {
        const node = nodes[asked];
        if (node === undefined) return;
        asked += 1;
        if (asked < nodes.length) cancel = this.#ports.timers.after(searchStaggerMs, next);
        this.#checkOnce(node).then(
          (contact) => {
            if (node.contact === undefined) notServing ??= contact;
            over(node.contact);
          },
          (error: unknown) => {
            failures.push(failedAt(node.base, error));
            over(undefined);
          },
        );
      };
      next();
    });
  }

  #noteChecked(member: Member): void {
    member.failures = member.contact === undefined ? member.failures + 1 : 0;
    if (member.failures === 0) return;
    const pauseMs = Math.min(memberRetryMsMax, memberRetryMsFirst * 2 ** Math.min(member.failures - 1, 20));
    member.retryAtMs = this.#ports.clock.monotonicMs() + pauseMs;
  }

  #moveFrom(member: Member): void {
    // Only the first of many operations that fail together moves on; the others would skip a healthy endpoint.
    if (this.#listed[this.#current] === member) this.#current = (this.#current + 1) % this.size;
  }

  #checkOnce(member: Member): Promise<Contact> {
    member.healthCheck ??= this.#check(member).finally(() => {
      member.healthCheck = undefined;
    });
    return member.healthCheck;
  }

  async #check(member: Member): Promise<Contact> {
    const contact = { ...member.base };
    const { connection } = contact;
    const { clock, timestamps } = this.#ports;
    try {
      const { serverTime, serving: isServing } = await this.ask((options) => connection.status({}, options));
      if (member.clusterId !== undefined) {
        const { clusterId } = await this.ask((options) => connection.describe({}, options));
        if (clusterId !== member.clusterId) throw new KvError('unavailable', 'another cluster answers there');
      }
      contact.queue.heardAtMs = clock.monotonicMs();
      // One that waits for its clock, which was far ahead, tells a time that the others do not have.
      if (isServing) {
        timestamps.observe(serverTime, contact.queue.heardAtMs);
        member.contact = contact;
        publish(member, 'up');
      } else this.#moveFrom(member);
      return contact;
    } catch (error) {
      publish(member, 'down', error);
      this.#moveFrom(member);
      throw toKvError(error);
    }
  }
}

function noneFound(failures: readonly KvError[]): KvError {
  // Waiting does not mend a wrong token.
  const refusal = failures.find(({ code }) => code === 'unauthenticated');
  if (refusal !== undefined) return new KvError(refusal.code, refusal.message, { outcome: 'not-applied' });
  const message = `no endpoint answers: ${failures.map((failure) => failure.message).join('; ')}`;
  return new KvError('unavailable', message, { outcome: 'not-applied' });
}

function publish({ base: { endpoint } }: Member, state: 'up' | 'down', error?: unknown): void {
  if (!channels.connection.hasSubscribers) return;
  const event: ConnectionEvent = { endpoint, state, error };
  channels.connection.publish(event);
}
