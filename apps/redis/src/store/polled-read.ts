/**
 * Stands in for an atomic read beside a node of release 0.16, which knows none. It reads all keys, and when all have answered, it reads
 * their versions again. A version never returns, so those that are unchanged all held between the two rounds. After a change it goes on
 * reading (`common-instant.ts`).
 *
 * Several commands give up after a few rounds, because they can be split. One command, such as MGET, cannot, so it tries until its deadline.
 */
import { isDeepStrictEqual } from 'node:util';

import { outcomeOf } from '../commands/joint.js';
import { type KeyStep, nameOf } from '../commands/step.js';
import {
  expiringKeysMs,
  pipelinedBytesMax,
  pipelinedKeysMax,
  sampledKeys,
  polledRoundsMax,
} from '../limits.js';
import { sizeOf } from '../resp/reply.js';
import { unfetchedEntry } from '../values/value.js';
import type { BatchPorts } from './batch.js';
import { findCommonInstant } from './common-instant.js';
import { noRoom } from './failures.js';
import { isOverdue, timeoutMsUntil } from './job.js';
import type { PausedWrites } from './paused-writes.js';
import { isSameSighting, sight, type Sighting } from './sighting.js';
import { type StepResult, tooLarge, type Wave, WaveFailure, type WaveResults } from './wave.js';

/** A key of the wave, with the steps that read it. */
interface Cell {
  readonly key: Buffer;
  readonly steps: { readonly step: KeyStep; readonly result: Mutable<StepResult> }[];
  needsValue: boolean;
  /** The last read, without its value. The results keep as much of the value as they need. */
  seen: Sighting | undefined;
  /** A key that has changed once will probably change again, so its value is fetched with its version. */
  hasChanged: boolean;
}

type Mutable<T> = { -readonly [Field in keyof T]: T[Field] };

const restless = {
  error:
    'TRYAGAIN the keys could not be read at one instant, because other clients kept changing them; upgrade all nodes, or read fewer keys at once',
};

export class PolledRead {
  readonly #wave: Wave;
  readonly #ports: BatchPorts;
  readonly #pausedWrites: PausedWrites;
  readonly #cells = new Map<string, Cell>();
  readonly #results: WaveResults;
  #heldBytes = 0;
  #heldCells = 0;
  /** From this time on, some changes of keys with an expiry do not count. Otherwise busy rate limiters and sessions could never be read. */
  #lenientAtMs = Infinity;
  /** Like any large command, a large read does not time out while it makes progress. */
  #renewsTimeout: boolean;

  /** Each step of the wave must only read, and have one key. */
  constructor(wave: Wave, ports: BatchPorts, pausedWrites: PausedWrites) {
    this.#wave = wave;
    this.#ports = ports;
    this.#pausedWrites = pausedWrites;
    this.#results = wave.plans.map(({ steps }) => steps.map((step) => this.#add(step as KeyStep)));
    this.#renewsTimeout = this.#cells.size > pipelinedKeysMax;
  }

  /** @throws KvError, BusyError, WaveFailure */
  async take(): Promise<WaveResults> {
    const cells = [...this.#cells.values()];
    // A sample tells early whether the replies of several commands are too large.
    const sampled = this.#wave.plans.length > 1 ? sampledKeys : 0;
    await this.#fetchAll(cells.slice(0, sampled));
    await this.#fetchAll(cells.slice(sampled));
    if (cells.length === 1) return this.#results;
    if (await (this.#wave.plans.length > 1 ? this.#settle(cells) : this.#insist(cells))) return this.#results;
    throw new WaveFailure(restless);
  }

  #add(step: KeyStep): StepResult {
    const name = nameOf(step.key);
    let cell = this.#cells.get(name);
    if (cell === undefined) {
      cell = { key: step.key, steps: [], needsValue: false, seen: undefined, hasChanged: false };
      this.#cells.set(name, cell);
    }
    const result = { reply: null, hasFoundKey: undefined };
    cell.steps.push({ step, result });
    cell.needsValue ||= step.ignoresValue !== true;
    return result;
  }

  /** If a few rounds are not enough, this gateway's own writes of the keys wait for some more. Then it tries until its time is up. */
  async #insist(cells: readonly Cell[]): Promise<boolean> {
    const startedAtMs = this.#ports.clock.monotonicMs();
    if (await this.#settle(cells)) return true;
    this.#lenientAtMs = startedAtMs + expiringKeysMs;
    const resume = this.#pausedWrites.begin(cells.map(({ key }) => nameOf(key))).resume;
    if (await this.#settle(cells).finally(resume)) return true;
    this.#renewsTimeout = false;
    return (await this.#settle(cells, Infinity)) || this.#poll(cells, Infinity);
  }

  /**
   * Makes the cells hold what their keys held at one instant, and returns false if it gives up. Of many keys, only those that have changed
   * are polled. The calm ones are read before and after that, so they hold at any instant in between.
   */
  async #settle(cells: readonly Cell[], roundsMax = polledRoundsMax): Promise<boolean> {
    if (cells.length <= sampledKeys) return this.#poll(cells, roundsMax);
    const changed = new Set<Cell>();
    for (let round = 0; round < polledRoundsMax && !this.#isOverdue(); round += 1) {
      const calm = cells.filter((cell) => !changed.has(cell));
      const changedBefore = changed.size;
      await this.#round(calm, async (cell, timeoutMs) => {
        if (await this.#refresh(cell, timeoutMs)) changed.add(cell);
      });
      if (changed.size === changedBefore) return true;
      if (!(await this.#poll([...changed], roundsMax))) break;
    }
    return false;
  }

  #poll(cells: readonly Cell[], roundsMax: number): Promise<boolean> {
    if (this.#isOverdue()) return Promise.resolve(false);
    return findCommonInstant(cells, {
      refresh: (cell) => this.#refresh(cell, this.#timeoutMs()),
      mayGoOn: (reads) => reads <= roundsMax * cells.length && !this.#isOverdue(),
    });
  }

  #fetchAll(cells: readonly Cell[]): Promise<void> {
    return this.#round(cells, (cell, timeoutMs) => this.#fetch(cell, timeoutMs));
  }

  async #round(
    cells: readonly Cell[],
    read: (cell: Cell, timeoutMs: number) => Promise<void>,
  ): Promise<void> {
    for (let at = 0; at < cells.length; at += pipelinedKeysMax) {
      const timeoutMs = this.#timeoutMs();
      await Promise.all(cells.slice(at, at + pipelinedKeysMax).map((cell) => read(cell, timeoutMs)));
      if (this.#renewsTimeout) this.#wave.renew();
    }
  }

  /** Reads the cell's key again, and returns whether the other cells must be read again because it has changed. */
  async #refresh(cell: Cell, timeoutMs: number): Promise<boolean> {
    const before = cell.seen!;
    const isLenient = this.#ports.clock.monotonicMs() > this.#lenientAtMs;
    if (!cell.hasChanged) {
      // The keys that an MSET keeps rewriting have changed by now. Calm keys that have an expiry, or are created with one, are left out.
      if (isLenient && expiryOf(before) !== undefined) return false;
      const current = await sight(this.#ports, cell.key, { needsValue: false, timeoutMs });
      if (isSameSighting(before, current)) return false;
      if (isLenient && before.entry === undefined && expiryOf(current) !== undefined) return false;
      cell.hasChanged = true;
    }
    const { result } = cell.steps[0]!;
    const replyBefore = result.reply;
    await this.#fetch(cell, this.#timeoutMs());
    const after = cell.seen!;
    if (isSameSighting(before, after)) return false;
    if (!isLenient || expiryOf(before) === undefined || expiryOf(after) === undefined) return true;
    // INCR keeps the expiry, and a touch keeps the value. MSET with EXPIRE changes both.
    return expiryOf(before) !== expiryOf(after) && !isDeepStrictEqual(replyBefore, result.reply);
  }

  async #fetch(cell: Cell, timeoutMs: number): Promise<void> {
    const { client, clock, offset } = this.#ports;
    const { entry, version } = await sight(this.#ports, cell.key, { needsValue: cell.needsValue, timeoutMs });
    if (!offset.canMove(entry)) await offset.learn(client, () => this.#timeoutMs());
    const localized = offset.moved(entry);
    for (const { step, result } of cell.steps) {
      result.reply = outcomeOf(step, localized, clock.nowMs())!.reply;
      result.hasFoundKey = entry !== undefined;
    }
    if (cell.seen === undefined) this.#hold(cell);
    cell.seen = {
      version,
      entry: entry && unfetchedEntry({ version: version!, expiresAtMs: entry.expiresAtMs }),
    };
  }

  /** No reply is sent before the wave ends. So several commands are split if their replies would not fit into a pipeline. */
  #hold({ steps }: Cell): void {
    let bytes = 0;
    for (const [index, { result }] of steps.entries())
      if (result.reply !== steps[index - 1]?.result.reply) bytes += sizeOf(result.reply);
    if (!this.#wave.hold(bytes)) throw new WaveFailure(noRoom);
    this.#heldBytes += bytes;
    this.#heldCells += 1;
    if (this.#wave.plans.length === 1) return;
    const expectedBytes = (this.#heldBytes / this.#heldCells) * this.#cells.size;
    if ((this.#heldCells === sampledKeys ? expectedBytes : this.#heldBytes) > pipelinedBytesMax)
      throw tooLarge(expectedBytes, pipelinedBytesMax);
  }

  #isOverdue(): boolean {
    return isOverdue(this.#wave.turn, this.#ports.clock.monotonicMs());
  }

  #timeoutMs(): number {
    return timeoutMsUntil(this.#wave.turn.deadlineMs, this.#ports.clock.monotonicMs());
  }
}

function expiryOf({ entry }: Sighting): number | undefined {
  return entry?.expiresAtMs;
}
