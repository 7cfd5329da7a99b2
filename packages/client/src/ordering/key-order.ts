/**
 * Keeps the order of one client's calls on a key (protocol rule 80). While writes of a key are in flight, later
 * calls wait in that key's line. They leave it in waves, and each wave waits for the one before.
 */
import { ConsistencyLevel } from '@kv/proto';

import { runsInLineMax, waveMax } from '../limits/load.js';
import type { Operation } from '../operations/base-operation.js';
import { reads } from '../operations/operation-traits.js';

/** An operation's place in the line of one key. */
export class Turn {
  constructor(
    readonly operation: Operation,
    /** Writes of one kind that follow each other form a run. */
    readonly kind: string,
    readonly line: KeyLine,
    /** The same operation's turn on another key. */
    readonly next: Turn | undefined,
  ) {}
}

class KeyLine {
  /** The number of writes in the current wave that have not ended. */
  inFlight = 0;
  /** The last write of the current wave. */
  last: Turn | undefined = undefined;
  /** Most keys never have a second call, so the set is made on demand. */
  waiting: Set<Turn> | undefined = undefined;
  /** The writes that `last` overwrites. They keep their places, and are sent after all if it fails. */
  overwritten: readonly Turn[] = none;

  constructor(readonly name: string) {}
}

const none: readonly never[] = [];

export class KeyOrder {
  readonly #lines = new Map<string, KeyLine>();
  #isOn: boolean;

  constructor({ isOn }: { readonly isOn: boolean }) {
    this.#isOn = isOn;
  }

  /** Puts the operation into the line of a key. It may start once `turnsAwaited` is zero. */
  enter(operation: Operation, key: Buffer, kind: string): void {
    if (!this.#isOn || (kind === reads && this.#lines.size === 0)) return;
    const name = key.toString('latin1');
    let line = this.#lines.get(name);
    if (line === undefined) {
      if (kind === reads) return;
      this.#lines.set(name, (line = new KeyLine(name)));
    } else if (kind === reads && skipsLine(operation, line)) return;
    const turn = (operation.turn = new Turn(operation, kind, line, operation.turn));
    if (line.inFlight === 0 || joinsWave(turn)) {
      line.inFlight += 1;
      line.last = turn;
    } else {
      (line.waiting ??= new Set()).add(turn);
      operation.turnsAwaited += 1;
    }
  }

  /** Returns the waiting writes that have taken effect together with this one, in their order. */
  overwrittenBy({ turn }: Operation): readonly Operation[] {
    if (turn === undefined || turn.line.overwritten === none || turn.line.last !== turn) return none;
    const { line } = turn;
    const overwritten = line.overwritten.filter((each) => line.waiting!.has(each));
    line.overwritten = none;
    return overwritten.map(({ operation }) => operation);
  }

  /** Takes an operation that has ended out of its lines, and starts those that have waited for it. */
  leave(operation: Operation, nowMs: number): void {
    for (let { turn } = operation; turn !== undefined; turn = turn.next) {
      const { line, kind } = turn;
      if (line.waiting?.delete(turn) === true || kind === reads) continue;
      line.inFlight -= 1;
      if (line.inFlight === 0 && this.#isOn) this.#advance(line, nowMs);
    }
  }

  close(): void {
    this.#isOn = false;
    this.#lines.clear();
  }

  #advance(line: KeyLine, nowMs: number): void {
    if (line.waiting === undefined) {
      this.#lines.delete(line.name);
      return;
    }
    const starting: Turn[] = [];
    const candidates: Turn[] = [];
    for (const turn of line.waiting) {
      if (candidates.length === 0 && turn.kind === reads) starting.push(turn);
      else if (candidates.length === 0 || !(isCommit(turn) || isCommit(candidates[0]!))) candidates.push(turn);
      else break;
      if (candidates.length === waveMax) break;
    }
    if (candidates.length === 0) this.#lines.delete(line.name);
    else starting.push(...beginWave(line, candidates));
    for (const turn of starting) line.waiting.delete(turn);
    for (const { operation } of starting) {
      operation.turnsAwaited -= 1;
      if (operation.turnsAwaited === 0) operation.takeTurn(nowMs);
    }
  }
}

/** A read at ONE must not depend on a majority, so it waits only for writes of its own level. */
function skipsLine({ consistency }: Operation, { last }: KeyLine): boolean {
  return consistency === ConsistencyLevel.ONE && last!.operation.consistency !== ConsistencyLevel.ONE;
}

/**
 * The order of increments does not change their total, so a busy counter need not wait for whole waves. An increment is sent at
 * once if it follows the one before it to the same node.
 */
function joinsWave({ kind, line, operation }: Turn): boolean {
  const last = line.last!;
  if (kind !== 'increment' || last.kind !== kind || (line.waiting?.size ?? 0) > 0) return false;
  const { failures, contact } = last.operation;
  if (failures > 0 || contact === undefined) return false;
  const { router } = operation.ports;
  const own = router.begin(operation);
  router.over(operation);
  return own?.queue === contact.queue;
}

/** A commit stands in several lines. It shares no wave, or two commits could wait for each other. */
function isCommit({ operation }: Turn): boolean {
  return operation.name === 'commit';
}

/** Chooses the next wave among the waiting calls, of which the first is a write. Returns the writes to send. */
function beginWave(line: KeyLine, waiting: readonly Turn[]): readonly Turn[] {
  // If the overwriting write was refused, the others may be refused too, and must not each take a round trip for that.
  const hasFailed = line.overwritten.length > runsInLineMax;
  const isLong = hasFailed || countRuns(waiting) > runsInLineMax;
  const writes = isLong ? waiting.filter(({ kind }) => kind !== reads) : firstRun(waiting);
  const last = writes.at(-1)!;
  const overwrites = !hasFailed && last.operation.overwrites && writes.every(({ kind }) => kind === last.kind);
  const sent = overwrites ? writes.splice(-1) : writes;
  if (sent.length > 1) for (const { operation } of sent) operation.sendAsUpdate?.();
  line.overwritten = overwrites ? writes : none;
  line.inFlight = sent.length;
  line.last = last;
  return sent;
}

function countRuns(turns: readonly Turn[]): number {
  return turns.filter(({ kind }, index) => kind !== reads && kind !== turns[index - 1]?.kind).length;
}

function firstRun(turns: readonly Turn[]): Turn[] {
  const end = turns.findIndex(({ kind }) => kind !== turns[0]!.kind);
  return turns.slice(0, end < 0 ? undefined : end);
}
