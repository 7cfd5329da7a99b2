import type { DeliberateBug } from './deliberate-bug.js';
import { replacing } from './seams.js';

const caught = { rule: 'Whole marks', checker: 'whole-marks', profile: 'whole-marks' } as const;

/** Bugs with which a watch calls a mark whole although its copy holds a part of a transaction. */
export const wholeMarkBugs: readonly DeliberateBug[] = [
  {
    name: 'whole-mark-without-ping',
    breaks: 'a mark is called whole without asking the sources again after its reads',
    ...caught,
    ...replacing({
      file: 'replication/watches/watch-group.js',
      code: 'if (this.#sources.intentReports === intentReports)',
      instead: 'if (false)',
    }),
  },
  {
    name: 'past-intents-ignored',
    breaks: 'a mark is called whole although an intent came and went during its reads',
    ...caught,
    ...replacing({
      file: 'replication/watches/source.js',
      code: 'pastIntents === undefined || pastIntents !== this.#pastIntents',
      instead: 'pastIntents === undefined',
    }),
  },
  {
    name: 'cut-without-ping',
    breaks: 'a cut misses the keys whose notices were still on their way at its moment',
    ...caught,
    ...replacing({
      file: 'replication/watches/watch-group.js',
      code: 'async catchUp() {\n        await this.#sources.ping();',
      instead: 'async catchUp() {',
    }),
  },
  {
    name: 'cut-shows-old-entries',
    breaks: 'a cut shows the old entry of an intent whose transaction is committed',
    ...caught,
    ...replacing({
      file: 'replication/exports/moment-images.js',
      code: "newest?.isCommitted === true ? 'after' : 'before'",
      instead: "'before'",
    }),
  },
];
