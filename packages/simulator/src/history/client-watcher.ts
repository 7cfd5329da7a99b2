/** Runs a watch of a simulated client with the planned habits of its reader, and records its events. */
import type { WatchEvent } from '@kv/client';
import type { Version } from '@kv/hlc';
import type { RecordedWatch, SerialRead } from '@kv/testing/checkers';

import { accounts, serialKeys } from '../plan/draw-transactions.js';
import { isOfTransactions, keyUseOf, type PlannedWatcher } from '../plan/plan.js';
import type { ClientUpdatesPorts } from './client-updates.js';

export type Watching = Pick<PlannedWatcher, 'keys'> &
  Partial<Pick<PlannedWatcher, 'readMs' | 'marksPerVisit' | 'awayMs' | 'isBatched'>>;

type Options = Watching & { readonly client: number; readonly host: string };

/** A watch may report an expiry this much later. */
const expiryLateMs = 3_000;

export class ClientWatcher {
  /** The true time up to which the watch's marks vouch for its copy. */
  vouchedMs = -Infinity;
  /** The true time of the first `put` of each key. */
  readonly heardAtMs = new Map<string, number>();
  readonly #options: Options;
  readonly #ports: ClientUpdatesPorts;
  readonly #recorded: RecordedWatch;
  readonly #copy = new Map<string, Version>();
  /** The copy of the keys that transactions use. */
  readonly #serial = new Map<string, SerialRead['entry']>();
  readonly #end = new AbortController();
  #isHurried = false;

  constructor(options: Options, ports: ClientUpdatesPorts) {
    this.#options = options;
    this.#ports = ports;
    this.#recorded = ports.recorder.watch({ client: options.client, keys: options.keys });
    this.#run().catch((error: unknown) => {
      if (!this.#end.signal.aborted) this.#object('liveness', `has ended by itself: ${String(error)}`);
    });
  }

  /** Makes the watcher read without delay from now on, and never leave again. */
  hurry(): void {
    this.#isHurried = true;
  }

  /** @param isAtEnd Whether the run is over, so that the watcher's copy must equal the cluster. */
  close({ isAtEnd }: { readonly isAtEnd: boolean }): void {
    if (isAtEnd) this.#recorded.lastedToEnd();
    this.#end.abort();
  }

  async #run(): Promise<never> {
    for (;;) {
      await this.#visit();
      await this.#ports.sleep(this.#options.awayMs ?? 0);
    }
  }

  async #visit(): Promise<void> {
    const { keys, readMs = 0, marksPerVisit = 0, isBatched } = this.#options;
    let marks = 0;
    for await (const event of this.#ports.client.watch({
      ...keys,
      known: this.#copy,
      batched: isBatched,
      signal: this.#end.signal,
    })) {
      this.#record(event);
      if (this.#isHurried) continue;
      if (event.type !== 'synced' && readMs > 0) await this.#ports.sleep(readMs);
      if (event.type === 'synced' && (marks += 1) === marksPerVisit) return;
    }
  }

  #record(event: WatchEvent<string, string>): void {
    const { world } = this.#ports;
    world.trace.text(event.type);
    world.trace.line(world.nowMs, this.#options.host, () => `${this.#name}: ${textOf(event)}`);
    if (event.type === 'stale') this.#recorded.stale();
    else if (event.type === 'synced') this.#synced(event.atMs);
    else {
      if (event.type === 'put') this.#copy.set(event.key, event.version);
      else this.#copy.delete(event.key);
      if (event.type === 'put' && !this.heardAtMs.has(event.key)) this.heardAtMs.set(event.key, world.nowMs);
      const entry = event.type === 'put' ? { value: event.value!, version: event.version } : undefined;
      if (isOfTransactions(event.key)) this.#serial.set(event.key, entry);
      // The history lacks the writes of locks.
      else if (keyUseOf(event.key) !== 'lock') this.#recorded.changed(event.key, entry);
    }
  }

  #synced(atMs: number): void {
    const { evidence } = this.#ports;
    const trueMs = evidence.marks.trueMsOf(atMs);
    if (trueMs === undefined) throw new Error(`no node has noted ${atMs} as the time of a mark`);
    const aheadMs = evidence.tooFarAheadMs(atMs, trueMs);
    if (aheadMs !== undefined) this.#object('drift', `has a mark ${aheadMs} ms ahead of true time`);
    this.vouchedMs = Math.max(this.vouchedMs, trueMs);
    this.#recorded.synced(this.vouchedMs);
    // At a mark, each entry of the copy is as good as a strong read that began at the time of the mark.
    const { keys } = this.#options;
    const reads = [...serialKeys, ...accounts]
      .filter(
        (key) =>
          ('key' in keys ? key === keys.key : key.startsWith(keys.prefix)) && evidence.serial.length > 0,
      )
      .map((key) => ({ key, entry: this.#serial.get(key) }));
    evidence.readApart({
      name: `a mark of the ${this.#name}`,
      kind: 'atomic',
      beganMs: trueMs,
      reads,
      lateMs: expiryLateMs,
    });
  }

  #object(checker: 'liveness' | 'drift', what: string): void {
    this.#ports.evidence.object(checker, undefined, `the ${this.#name} of ${this.#options.host} ${what}`);
  }

  get #name(): string {
    return `watch ${JSON.stringify(this.#options.keys)}`;
  }
}

function textOf(event: WatchEvent<string, string>): string {
  if (event.type === 'stale') return `stale: ${event.error.message}`;
  if (event.type === 'synced') return `synced ${event.atMs}`;
  if (event.type === 'gone') return `gone ${event.key}`;
  return `put ${event.key} ${event.version.timestamp}@${event.version.node}`;
}
