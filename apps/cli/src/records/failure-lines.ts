import { sentenceOf } from '@kv/cli-core';
import { isKvError } from '@kv/errors';

import type { OfflineContext } from '../command.js';

/** More lines of one cause would only push everything else off the screen. */
const linesPerCauseMax = 100;

/**
 * Words the failures of records. A file or a pipe gets a line for each, because a script may look for them.
 */
export class FailureLines {
  readonly #context: Pick<OfflineContext, 'io' | 'err'>;
  readonly #countsByCause = new Map<string, number>();

  constructor(context: Pick<OfflineContext, 'io' | 'err'>) {
    this.#context = context;
  }

  /** Passes the line of a failure to `report`, unless it is only counted. */
  async add(name: string, error: unknown, report: (line: string) => Promise<void>): Promise<void> {
    if (this.#context.io.stderr.isTTY === true) {
      const cause = isKvError(error) ? (error.reason ?? error.code) : 'internal';
      const count = (this.#countsByCause.get(cause) ?? 0) + 1;
      this.#countsByCause.set(cause, count);
      if (count > linesPerCauseMax) return;
    }
    await report(`${name}: failed: ${sentenceOf(error)}`);
  }

  async printCounts(): Promise<void> {
    for (const [cause, count] of this.#countsByCause) {
      if (count <= linesPerCauseMax) continue;
      await this.#context.err.line(
        `${count - linesPerCauseMax} more failed as ${cause}. Redirect standard error to get a line for each.`,
      );
    }
  }
}
