import { KvError } from '@kv/errors';
import { type KeyName, type KeySelector, selectorName } from '@kv/watch';

import { noticesWaitMs, sourceSilenceMsMax } from '../limits.js';
import type { NoticesReply, NoticesRequest } from './notices.js';

export interface SourcePorts {
  /** Rejects if the member does not answer in time. */
  readonly ask: (request: NoticesRequest, timeoutMs: number) => Promise<NoticesReply>;
  /** Called once, when the stream has broken or no watch needs it any more. */
  readonly onEnd: () => void;
}

export interface SourceListener {
  onNotice(key: KeyName): void;
  /** Notices may be missing from now on. */
  onGap(error: KvError): void;
}

/**
 * This node's stream of notices from one owner, which all of its watches share (rules 41, 45). One call always waits there for the next
 * notice. Pings go beside it, one at a time, and carry the changes of subscriptions. The first failure ends the stream (rule 44).
 */
export class Source {
  readonly member: number;
  readonly listeners = new Set<SourceListener>();
  readonly #epoch: number;
  readonly #ports: SourcePorts;
  /** Counts the watches that have subscribed to each selector, by the selector's name. */
  readonly #subscribers = new Map<string, number>();
  /** The subscriptions that begin or end with the next ping. */
  readonly #changes = new Map<string, { readonly selector: KeySelector; readonly begins: boolean }>();
  #stream = 0;
  #sequence = 0;
  #received = 0;
  #lastPing: Promise<unknown> = Promise.resolve();
  /** The ping that has not been sent yet, which further callers share. */
  #nextPing: Promise<void> | undefined;
  #failure: KvError | undefined;

  constructor({ member, epoch }: { readonly member: number; readonly epoch: number }, ports: SourcePorts) {
    this.member = member;
    this.#epoch = epoch;
    this.#ports = ports;
  }

  get hasEnded(): boolean {
    return this.#failure !== undefined;
  }

  /** Adds a subscription, which the next ping confirms. Returns a function that removes it. */
  subscribe(selector: KeySelector): () => void {
    const name = selectorName(selector);
    const count = (by: number): number => {
      const subscribers = (this.#subscribers.get(name) ?? 0) + by;
      if (subscribers > 0) this.#subscribers.set(name, subscribers);
      else this.#subscribers.delete(name);
      return subscribers;
    };
    if (count(1) === 1) this.#changes.set(name, { selector, begins: true });
    return () => {
      if (count(-1) === 0) this.#changes.set(name, { selector, begins: false });
      if (this.#subscribers.size === 0) this.#end(new KvError('closed', 'no watch needs this source'));
    };
  }

  /** Resolves once the listeners have heard of all that the owner had stored when this was called. Rejects if the stream ends. */
  ping(): Promise<void> {
    if (this.#nextPing === undefined) {
      this.#nextPing = this.#lastPing.then(() => this.#sendPing());
      this.#lastPing = this.#nextPing.catch(() => undefined);
    }
    return this.#nextPing;
  }

  async #sendPing(): Promise<void> {
    this.#nextPing = undefined;
    const changes = [...this.#changes.values()];
    this.#changes.clear();
    this.#sequence += 1;
    const isFirst = this.#stream === 0;
    await this.#call({
      sequence: this.#sequence,
      subscribe: changes.filter(({ begins }) => begins).map(({ selector }) => selector),
      unsubscribe: changes.filter(({ begins }) => !begins).map(({ selector }) => selector),
    });
    if (isFirst) this.#keepWaiting().catch(() => undefined); // The listeners have been told of the failure.
  }

  async #keepWaiting(): Promise<never> {
    for (;;) await this.#call({ waitMs: noticesWaitMs });
  }

  async #call(fields: Partial<NoticesRequest>): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure;
    try {
      this.#hear(await this.#ask(fields));
    } catch (cause) {
      const reason = (cause as Error).message;
      this.#end(new KvError('unavailable', `an owner has stopped reporting changes: ${reason}`, { cause }));
    }
    if (this.hasEnded) throw this.#failure!;
  }

  #ask(fields: Partial<NoticesRequest>): Promise<NoticesReply> {
    const request = { ...plainCall, stream: this.#stream, received: this.#received, ...fields };
    return this.#ports.ask(request, request.waitMs + sourceSilenceMsMax);
  }

  #hear({ stream, keys, through, epoch }: NoticesReply): void {
    this.#stream = stream;
    // Writes in a newer view may be acknowledged by owners that are not sources.
    if (epoch > this.#epoch) this.#end(viewChanged());
    if (through <= this.#received) return;
    this.#received = through;
    for (const listener of this.listeners) for (const key of keys) listener.onNotice(key);
  }

  #end(failure: KvError): void {
    if (this.#failure !== undefined) return;
    this.#failure = failure;
    this.#ports.onEnd();
    for (const listener of [...this.listeners]) listener.onGap(failure);
    // If this is lost, the owner ends the stream when it has been idle.
    if (this.#stream !== 0) this.#ask({ closes: true }).catch(() => undefined);
  }
}

export function viewChanged(): KvError {
  return new KvError('unavailable', 'the members of the cluster are changing');
}

const plainCall = { sequence: 0, subscribe: [], unsubscribe: [], waitMs: 0, closes: false } as const;
