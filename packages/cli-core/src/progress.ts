import { formatDuration } from '@kv/doctor';
import { SingleBar } from 'cli-progress';

import type { Output } from './output.js';
import type { ImportIo } from './ports.js';

/** Shows the progress of one phase of a command on standard error. */
export interface Progress {
  /** With a total, the share and the time that is left are shown too. `done` has the total's unit. */
  update(state: ProgressState): void;
  /** Prints a line above the bar. */
  report(line: string): Promise<void>;
  stop(): void;
}

interface ProgressState {
  readonly text: string;
  readonly done?: number;
  readonly total?: number | undefined;
}

export interface ProgressOptions {
  readonly err: Output;
  /** The name of the phase, such as `checking`. */
  readonly phase?: string;
  /** Without a terminal, the progress is shown only if this is set. */
  readonly printsLines?: boolean | undefined;
}

const lineIntervalMs = 10_000;

/** The first moments of a phase say little about its pace. */
const estimateAfterMs = 1_000;

const barLength = 10;

export function createProgress(
  io: Pick<ImportIo, 'stderr' | 'nowMs' | 'sleep'>,
  { err, phase, printsLines = false }: ProgressOptions,
): Progress {
  const beganAtMs = io.nowMs();
  let state: ProgressState = { text: '' };
  const line = (): string => lineOf(phase, state, io.nowMs() - beganAtMs);
  if (io.stderr.isTTY !== true) {
    const stopped = new AbortController();
    // Only `stop` ends the lines. They also end if nobody reads them, which must not end the command.
    if (printsLines) printLines(line, { io, err, signal: stopped.signal }).catch(() => undefined);
    return {
      update: (next) => (state = next),
      report: (text) => err.line(text),
      stop: () => stopped.abort(),
    };
  }
  const bar = new SingleBar({
    stream: io.stderr,
    format: () => barOf(state) + line(),
    clearOnComplete: true,
    hideCursor: true,
    fps: 5,
    // The library's own signal handler would end the process before the summary is printed.
    gracefulExit: false,
  });
  bar.start(1, 0);
  return {
    update(next) {
      state = next;
      bar.update(0);
    },
    // The bar occupies the current line, so that line is erased first. The bar then redraws itself below.
    report: async (text) => {
      // Both writes begin in the same turn, or the bar could redraw itself between them.
      await Promise.all([err.erase('line'), err.line(text)]);
    },
    stop: () => bar.stop(),
  };
}

/** A timer drives the lines, so that they go on while the work stands still. */
async function printLines(
  line: () => string,
  {
    io,
    err,
    signal,
  }: { readonly io: Pick<ImportIo, 'sleep'>; readonly err: Output; readonly signal: AbortSignal },
): Promise<void> {
  for (;;) {
    await io.sleep(lineIntervalMs, signal);
    signal.throwIfAborted();
    await err.line(line());
  }
}

/** Returns a line such as `importing 40 %, 1m 30s left: imported 400000`. */
function lineOf(phase: string | undefined, state: ProgressState, elapsedMs: number): string {
  const share = shareOf(state);
  let head = phase ?? '';
  if (share !== undefined) head += ` ${Math.floor(100 * share)} %`;
  if (share !== undefined && share > 0 && elapsedMs >= estimateAfterMs)
    head += `, ${formatDuration((elapsedMs * (1 - share)) / share)} left`;
  return [head, state.text].filter((part) => part !== '').join(': ');
}

function barOf(state: ProgressState): string {
  const share = shareOf(state);
  return share === undefined ? '' : `${'█'.repeat(Math.floor(share * barLength)).padEnd(barLength, '░')} `;
}

function shareOf({ done = 0, total = 0 }: ProgressState): number | undefined {
  return total > 0 ? Math.min(1, done / total) : undefined;
}
