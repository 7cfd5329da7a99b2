/**
 * Keeps the order of one client's calls on a key (protocol rule 80). While writes of a key are in flight, later
 * calls wait in that key's line. They leave it in waves, and each wave waits for the one before. Writes of one
 * kind that follow each other form a run, which is sent as a single write where that is possible.
 */
import { ConsistencyLevel } from '@kv/proto';

import { runsInLineMax, shortLineMax, waveMax } from '../limits/load.js';
import type { Operation } from '../operations/base-operation.js';
import { reads } from '../operations/operation-traits.js';
import { type KeyEntry, KeyTable } from './key-table.js';

/** An operation's place in the line of one key. */
export class Turn {
  constructor(
    readonly operation: Operation,
    readonly kind: string,
    readonly line: KeyLine,
    /** The same operation's turn on another key. */
    readonly next: Turn | undefined,
  ) {}
}

class KeyLine implements KeyEntry {
  hash = 0;
  sibling: this | undefined = undefined;
  /** The number of writes in the current wave that have not ended. */
  inFlight = 0;
  /** Most keys never have a second call, so the set is made on demand. */
  waiting: Set<Turn> | undefined = undefined;
  /** The run that the write in flight stands for. Its other writes keep their places, in case that one fails. */
  run: readonly Operation[] | undefined = undefined;

  constructor(
    readonly key: Buffer,
    /** The level of the current wave. */
    public level: ConsistencyLevel,
  ) {}
}

export class KeyOrder {
  readonly #lines = new KeyTable<KeyLine>();
  #isOn: boolean;

  constructor({ isOn }: { readonly isOn: boolean }) {
    this.#isOn = isOn;
  }

  /** Puts the operation into the line of a key. It may start once `turnsAwaited` is zero. */
  enter(operation: Operation, key: Buffer, kind: string): void {
    if (!this.#isOn || (kind === reads && this.#lines.size === 0)) return;
    const line =
      kind === reads ? this.#lines.get(key) : this.#lines.add(new KeyLine(key, operation.consistency));
    if (line === undefined || (kind === reads && skipsLine(operation, line))) return;
    operation.turn = new Turn(operation, kind, line, operation.turn);
    if (line.inFlight === 0) line.inFlight = 1;
    else {
      operation.turnsAwaited += 1;
      (line.waiting ??= new Set()).add(operation.turn);
    }
  }

  /** Returns the run that has taken effect with this operation, if it stood for one. */
  takeRun({ turn }: Operation): readonly Operation[] | undefined {
    if (turn?.line.run === undefined || turn.kind === reads) return undefined;
    const { line } = turn;
    const run = line.run!;
    line.run = undefined;
    for (const each of run) if (line.waiting!.delete(each.turn!)) line.inFlight += 1;
    return run;
  }

  /** Takes an operation that has ended out of its lines, and starts those that have waited for it. */
  leave(operation: Operation, error: unknown, nowMs: number): void {
    for (let { turn } = operation; turn !== undefined; turn = turn.next) {
      const { line, kind } = turn;
      if (line.waiting?.delete(turn) === true || kind === reads) continue;
      if (line.run !== undefined) operation.failRun?.(error, line.run);
      line.inFlight -= 1;
      if (line.inFlight === 0 && this.#isOn) this.#advance(line, nowMs);
    }
  }

  close(): void {
    this.#isOn = false;
  }

  #advance(line: KeyLine, nowMs: number): void {
    if (line.waiting === undefined) {
      this.#lines.delete(line);
      return;
    }
    const starting: Turn[] = [];
    const next: Turn[] = [];
    for (const turn of line.waiting) {
      if (next.length === 0 && turn.kind === reads) starting.push(turn);
      else if (mayShareWave(turn, next)) next.push(turn);
      else break;
    }
    if (next.length === 0) this.#lines.delete(line);
    else starting.push(...beginWave(line, next));
    for (const turn of starting) line.waiting.delete(turn);
    for (const { operation } of starting) {
      operation.turnsAwaited -= 1;
      if (operation.turnsAwaited === 0) operation.takeTurn(nowMs);
    }
  }
}

/** A read at ONE must not depend on a majority, so it waits only behind writes of its own level. */
function skipsLine({ consistency }: Operation, { level }: KeyLine): boolean {
  return consistency === ConsistencyLevel.ONE && level !== ConsistencyLevel.ONE;
}

/** A commit stands in several lines. It shares no wave, or two commits could wait for each other. */
function mayShareWave({ operation }: Turn, before: readonly Turn[]): boolean {
  if (before.length === 0) return true;
  return before.length < waveMax && operation.name !== 'commit' && before[0]!.operation.name !== 'commit';
}

/** Chooses the next wave among the waiting calls, of which the first is a write. Returns the writes to send. */
function beginWave(line: KeyLine, waiting: readonly Turn[]): readonly Turn[] {
  const turns = waiting.length <= shortLineMax ? waiting : waiting.filter(({ kind }) => kind !== reads);
  const runStarts = [...turns.keys()].filter((index) => turns[index]!.kind !== turns[index - 1]?.kind);
  // If the last run has failed, each of its writes may be refused too, and must not take a round trip for that.
  const isSentAtOnce = runStarts.length > runsInLineMax || (line.run?.length ?? 0) > runsInLineMax;
  const wave = isSentAtOnce ? turns.filter(({ kind }) => kind !== reads) : turns.slice(0, runStarts[1]);
  const run = wave.map(({ operation }) => operation);
  const merged = isSentAtOnce || run.length === 1 ? undefined : run[0]!.merge?.(run);
  const sent = merged === undefined ? wave : [merged.turn!];
  if (sent.length > 1) for (const operation of run) operation.sendAsUpdate?.();
  line.run = merged && run;
  line.inFlight = sent.length;
  line.level = run[0]!.consistency;
  return sent;
}
