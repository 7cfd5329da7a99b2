/** The watches that a node serves: their limits, and the sources and groups that they share (rules 41, 45). `watch.ts` lists their steps. */
import { KvError } from '@kv/errors';
import type { KeySelector, WatchPage } from '@kv/watch';

import type { Coordinator } from '../coordinator/coordinator.js';
import type { CallOptions } from '../coordinator/requests.js';
import { allNotedBytesMax, watchesMax } from '../limits.js';
import type { TurnTimers } from '../ports.js';
import type { NoticesReply, NoticesRequest } from './notices.js';
import { Source, viewChanged } from './source.js';
import { fellBehind, Watch, type WatchScope } from './watch.js';
import { WatchGroup } from './watch-group.js';

export interface WatchesPorts {
  readonly coordinator: Pick<Coordinator, 'ownersOf' | 'readerAmong' | 'submit'>;
  /** Calls the notifier of a member, this one included. Rejects if it does not answer in time. */
  readonly askForNotices: (
    member: number,
    request: NoticesRequest,
    timeoutMs: number,
  ) => Promise<NoticesReply>;
  /** The members whose last probe failed. Every new watch would wait for them in vain. */
  readonly silentMembers: () => readonly number[];
  readonly epoch: () => number;
  /** Why this node serves no watches at the moment, if it does not (rules 33, 43). It is asked again before each mark. */
  readonly refusal: () => KvError | undefined;
  readonly timers: TurnTimers;
}

export interface WatchOptions extends Pick<CallOptions, 'signal' | 'client'>, WatchScope {
  /** The name of the user whose share the watch counts against. Undefined: callers cannot be told apart. */
  readonly user?: string | undefined;
}

/** A user gets at most this share of the watches that all other users leave free. So a few users cannot take all of them either. */
const userShareMax = 7 / 8;

export class Watches {
  readonly #ports: WatchesPorts;
  readonly #watches = new Set<Watch>();
  readonly #countsByUser = new Map<string, number>();
  readonly #sources = new Map<number, Source>();
  /** By the members of their sources. */
  readonly #groups = new Map<string, WatchGroup>();
  #notedBytes = 0;
  #isClosed = false;

  constructor(ports: WatchesPorts) {
    this.#ports = ports;
  }

  get size(): number {
    return this.#watches.size;
  }

  /**
   * An empty page as soon as the watch is accepted, then its entries, changes and marks. It never ends but by a KvError.
   *
   * @param selectors no key is selected by two of them
   */
  async *watch(
    selectors: readonly KeySelector[],
    { signal, client, user, ...scope }: WatchOptions = {},
  ): AsyncGenerator<WatchPage, never> {
    const watch = this.#accept(selectors, scope, user);
    const leave = (): void => watch.end(new KvError('closed', 'the caller has ended the watch'));
    signal?.addEventListener('abort', leave);
    try {
      if (signal?.aborted === true) leave();
      yield { entries: [], gone: [], syncedAtMs: 0 };
      watch.throwIfEnded();
      const sources = await this.#subscribe(watch);
      watch.throwIfEnded();
      const group = this.#groupOf(sources.filter(({ hasEnded }) => !hasEnded));
      watch.defer(group.add(watch));
      return yield* watch.pages(group, { client });
    } finally {
      signal?.removeEventListener('abort', leave);
      leave();
    }
  }

  /** Another view was adopted, whose owners may be others (rule 44). */
  onView(): void {
    for (const watch of this.#watches) watch.end(viewChanged());
  }

  close(): void {
    this.#isClosed = true;
    for (const watch of this.#watches) watch.end(stopping());
  }

  #accept(selectors: readonly KeySelector[], scope: WatchScope, user: string | undefined): Watch {
    const refusal = this.#isClosed ? stopping() : this.#ports.refusal();
    if (refusal !== undefined) throw refusal;
    if (this.#watches.size >= watchesMax)
      throw new KvError('overloaded', `this node serves ${watchesMax} watches already, which is its limit`);
    const watch = new Watch(selectors, (bytes) => this.#onNoted(bytes), scope);
    if (user !== undefined) watch.defer(this.#countFor(user));
    this.#watches.add(watch);
    watch.defer(() => this.#watches.delete(watch));
    return watch;
  }

  /** @returns what gives the place back */
  #countFor(user: string): () => void {
    const counts = this.#countsByUser;
    const own = counts.get(user) ?? 0;
    if (own >= userShareMax * (watchesMax - this.#watches.size + own))
      throw new KvError(
        'overloaded',
        `this user has ${own} watches at this node, and the rest is for others`,
      );
    counts.set(user, own + 1);
    return () => {
      const left = counts.get(user)! - 1;
      if (left === 0) counts.delete(user);
      else counts.set(user, left);
    };
  }

  /** Resolves when each source has confirmed or ended. If those that confirmed are no quorum, the first read fails. */
  async #subscribe(watch: Watch): Promise<Source[]> {
    const { coordinator, silentMembers } = this.#ports;
    const silent = silentMembers();
    const owners = new Set(watch.selectors.flatMap((selector) => coordinator.ownersOf(selector)));
    const sources = [...owners]
      .filter((member) => !silent.includes(member))
      .sort((a, b) => a - b)
      .map((member) => this.#sourceOf(member));
    for (const source of sources)
      for (const selector of watch.selectors) watch.defer(source.subscribe(selector));
    await Promise.allSettled(sources.map((source) => source.ping()));
    return sources;
  }

  #sourceOf(member: number): Source {
    const { askForNotices, epoch } = this.#ports;
    const source =
      this.#sources.get(member) ??
      new Source(
        { member, epoch: epoch() },
        {
          ask: (request, timeoutMs) => askForNotices(member, request, timeoutMs),
          onEnd: () => this.#sources.delete(member),
        },
      );
    this.#sources.set(member, source);
    return source;
  }

  #groupOf(sources: readonly Source[]): WatchGroup {
    const name = sources.map(({ member }) => member).join();
    const group =
      this.#groups.get(name) ??
      new WatchGroup(sources, { ...this.#ports, onEnd: () => this.#groups.delete(name) });
    this.#groups.set(name, group);
    return group;
  }

  #onNoted(bytes: number): void {
    this.#notedBytes += bytes;
    if (bytes <= 0 || this.#notedBytes <= allNotedBytesMax) return;
    [...this.#watches].reduce((a, b) => (b.notedBytes > a.notedBytes ? b : a)).end(fellBehind());
  }
}

function stopping(): KvError {
  return new KvError('closed', 'the node is stopping');
}
