/**
 * Virtual time and everything that happens in it, one event after the other.
 *
 * The promise: the same seed gives the same run, to the last byte. It holds because every cause of an event is in here:
 * time moves only from event to event, an event runs to the end of all its promise reactions before the next begins, and
 * what is random is drawn from seeded generators. Code under test that touches the real world breaks that promise, hence
 * the traps (traps.adapter.ts), and the check by a second run.
 */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';

import { EventQueue } from './event-queue.js';
import type { ScheduledEvent, SimulatedProcess } from './simulated-process.js';
import { Trace } from './trace.js';
import { onUnhandledRejection, runSteps } from './turns.adapter.js';
import { setTraps } from './traps.adapter.js';
import { EndlessRun, type RunBounds, Watchdog } from './watchdog.js';

/** Kinds of events, for the trace's hash. */
export const labels = { timer: 1, turn: 2, packet: 3, disk: 4, fault: 5, client: 6, world: 7 } as const;

/**
 * A client publishes the error of each forbidden transition here. It throws nothing, and only fails that one
 * operation.
 */
const clientDefects = 'kv:client:defect';

export interface WorldOptions extends RunBounds {
  /** Keeps the trace as readable lines, in addition to its hash. */
  readonly readable?: boolean | undefined;
}

/** Something that must not happen in any run, whatever the guarantees say. */
export interface Defect {
  readonly kind: 'trap' | 'exception' | 'unhandled-rejection';
  readonly message: string;
  readonly atMs: number;
}

export interface EventOf {
  readonly process?: SimulatedProcess | undefined;
  readonly label: number;
}

export class World {
  readonly trace: Trace;
  readonly defects: Defect[] = [];
  readonly #queue = new EventQueue();
  readonly #watchdog: Watchdog;
  #nowMs = 0;
  #order = 0;

  constructor({ readable = false, ...bounds }: WorldOptions = {}) {
    this.trace = new Trace({ readable });
    this.#watchdog = new Watchdog(bounds);
  }

  /** Virtual milliseconds since the beginning. */
  get nowMs(): number {
    return this.#nowMs;
  }

  /** How many events have happened. */
  get events(): number {
    return this.#watchdog.events;
  }

  /** Schedules a callback, and returns a function that cancels it. */
  after(delayMs: number, of: EventOf, callback: () => void): () => void {
    const event = this.post(delayMs, of, callback);
    return () => {
      event.callback = undefined;
    };
  }

  /** Schedules a callback that will never be cancelled. This saves the closure that `after` returns. */
  post(delayMs: number, { process, label }: EventOf, callback: () => void): ScheduledEvent {
    const event: ScheduledEvent = {
      atMs: this.#nowMs + Math.max(0, delayMs),
      order: (this.#order += 1),
      process,
      label,
      callback,
    };
    this.#queue.push(event);
    return event;
  }

  at(atMs: number, of: EventOf, callback: () => void): () => void {
    return this.after(atMs - this.#nowMs, of, callback);
  }

  /** Resolves after a delay in virtual time. It is meant for the code that drives a simulation. */
  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      this.after(delayMs, { label: labels.world }, resolve);
    });
  }

  /** Runs events until `main` settles. Rejects with the error of `main`, or with `EndlessRun`. */
  async run<Result>(main: () => Promise<Result>): Promise<Result> {
    let state: { readonly result: Result } | { readonly error: unknown } | undefined;
    const removeTraps = setTraps((use) => this.#defect('trap', use));
    const stopListening = onUnhandledRejection((reason) =>
      this.#defect('unhandled-rejection', describe(reason)),
    );
    const onClientDefect = (error: unknown): void => this.caught(error);
    subscribe(clientDefects, onClientDefect);
    try {
      this.after(0, { label: labels.world }, () => {
        main().then(
          (result) => (state = { result }),
          (error: unknown) => (state = { error }),
        );
      });
      await runSteps(() => {
        if (state !== undefined) return false;
        this.#step();
        return true;
      });
    } finally {
      unsubscribe(clientDefects, onClientDefect);
      stopListening();
      removeTraps();
    }
    if (state === undefined) throw new Error('the simulation ended before its main program');
    if ('error' in state) throw state.error;
    return state.result;
  }

  #step(): void {
    const event = this.#next();
    if (event === undefined)
      throw new EndlessRun('nothing is left to happen: the code awaits a promise that can never settle');
    this.#nowMs = Math.max(this.#nowMs, event.atMs);
    this.#watchdog.count(this.#nowMs, event.process?.name);
    this.trace.number(event.atMs);
    this.trace.word(event.label);
    const { callback, process } = event;
    try {
      if (process?.cpu === undefined) {
        event.callback = undefined;
        callback?.();
      } else process.cpu.enqueue(event);
    } catch (error) {
      this.caught(error);
    }
  }

  /** Returns the next event that can run. Drops those of ended processes, and defers those of paused ones. */
  #next(): ScheduledEvent | undefined {
    for (;;) {
      const event = this.#queue.pop();
      if (event === undefined) return undefined;
      const { process, callback } = event;
      if (callback === undefined || process?.isAlive === false) continue;
      if (process === undefined || process.pausedUntilMs <= event.atMs) return event;
      // Requeuing keeps the order of all events that wait for the same process.
      const later = {
        ...event,
        atMs: process.pausedUntilMs,
        order: (this.#order += 1),
        callback: () => event.callback?.(),
      };
      this.#queue.push(later);
    }
  }

  /** Fails the run for an unexpected exception, even if its node or client has survived it. */
  caught(error: unknown): void {
    this.#defect('exception', describe(error));
  }

  #defect(kind: Defect['kind'], message: string): void {
    this.defects.push({ kind, message, atMs: this.#nowMs });
  }
}

function describe(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}
