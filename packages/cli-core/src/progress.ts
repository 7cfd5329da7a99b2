import { SingleBar } from 'cli-progress';

import type { ImportIo } from './ports.js';
import type { Output } from './output.js';

/** Shows the progress of an import or export on standard error, if that is a terminal. */
export interface Progress {
  update(progress: { readonly bytes?: number; readonly text: string }): void;
  /** Prints a line above the bar. */
  report(line: string): Promise<void>;
  stop(): void;
}

/** @param bytes the total to process. If it is unknown, only the text is shown, without a bar. */
export function createProgress(
  { stderr }: Pick<ImportIo, 'stderr'>,
  { err, bytes }: { readonly err: Output; readonly bytes?: number | undefined },
): Progress {
  if (stderr.isTTY !== true) {
    return { update: () => undefined, report: (line) => err.line(line), stop: () => undefined };
  }
  const bar = new SingleBar({
    stream: stderr,
    format: bytes === undefined ? '{text}' : '{bar} {percentage} %  {text}',
    clearOnComplete: true,
    hideCursor: true,
    fps: 5,
    etaBuffer: 1,
    // The library's own signal handler would end the process before the summary is printed.
    gracefulExit: false,
  });
  bar.start(bytes ?? 1, 0, { text: '' });
  return {
    update({ bytes: done = 0, text }) {
      bar.update(Math.min(done, bytes ?? 1), { text });
    },
    // The bar occupies the current line, so that line is erased first. The bar then redraws itself below.
    report: async (line) => {
      // Both writes begin in the same turn, or the bar could redraw itself between them.
      await Promise.all([err.erase('line'), err.line(line)]);
    },
    stop: () => bar.stop(),
  };
}
