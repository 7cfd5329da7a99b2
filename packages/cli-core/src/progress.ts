import { formatDuration } from '@kv/doctor';
import { SingleBar } from 'cli-progress';

import type { Output } from './output.js';
import type { ImportIo } from './ports.js';

/** Shows the progress of one phase of a command on standard error. */
export interface Progress {
  /** Prints a line above the bar. */
  report(line: string): Promise<void>;
  stop(): void;
}

/** With a total, the share and the time that is left are shown too. `done` has the total's unit. */
export interface ProgressState {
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
  /** Is called whenever the progress is shown, so that no line is older than the work. */
  readonly state: () => ProgressState;
}

const lineIntervalMs = 10_000;

/** The first moments of a phase say little about its pace. */
const estimateAfterMs = 1_000;

const barLength = 10;

const saveCursor = '\u001b7';

export function createProgress(
  io: Pick<ImportIo, 'stderr' | 'nowMs' | 'sleep'>,
  { err, phase, printsLines = false, state }: ProgressOptions,
): Progress {
  const beganAtMs = io.nowMs();
  const line = (): string => lineOf(phase, state(), io.nowMs() - beganAtMs);
  if (!err.canErase) {
    const stopped = new AbortController();
    // Only `stop` ends the lines. They also end if nobody reads them, which must not end the command.
    if (printsLines || io.stderr.isTTY === true)
      printLines(line, { io, err, signal: stopped.signal }).catch(() => undefined);
    return { report: (text) => err.line(text), stop: () => stopped.abort() };
  }
  const bar = new SingleBar({
    stream: io.stderr,
    // Some terminals begin a new row as soon as the last column is written.
    format: (_, { maxWidth }) => (barOf(state()) + line()).slice(0, maxWidth - 1),
    // By default the library turns the terminal's wrapping off, which cuts long messages off too.
    linewrap: true,
    clearOnComplete: true,
    // A hidden cursor would stay hidden after Ctrl-Z or a kill.
    hideCursor: false,
    fps: 5,
    // The library's own signal handler would end the process before the summary is printed.
    gracefulExit: false,
  });
  bar.start(1, 0);
  return {
    // The bar occupies the current line, so that line is erased first. The bar then redraws itself below.
    report: async (text) => {
      // Both writes begin in the same turn, or the bar could redraw itself between them.
      await Promise.all([err.erase('line'), err.line(text)]);
    },
    stop() {
      // The library returns to the saved cursor. If that were the row where the bar began, later output
      // would overwrite the messages since then.
      io.stderr.write(saveCursor);
      bar.stop();
    },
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
