import type { CheckerName, History } from '../../../src/checkers/index.js';

export interface KnownBad {
  readonly name: string;
  /** All checkers that must reject the history. The first is the one whose guarantee it breaks. */
  readonly rejectedBy: readonly CheckerName[];
  /** Builds the history with or without its one bad fact. Without that fact it must be accepted. */
  readonly tell: (isBad: boolean) => History;
}
