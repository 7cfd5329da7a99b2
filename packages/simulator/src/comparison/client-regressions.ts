import type { Replacement } from '../bugs/seams.js';

/** A change that leaves the client correct but makes it worse. It is planted to prove that the comparison reports it. */
export interface ClientRegression {
  readonly name: string;
  /** The comparison reports the regression in this seed of its default run. */
  readonly seed: number;
  readonly replacements: readonly Replacement[];
}

export const clientRegressions: readonly ClientRegression[] = [
  {
    name: 'no-hedges',
    seed: 8,
    replacements: [
      {
        file: 'client/operations/kinds/read.js',
        code: 'const other = this.ports.router.another(key, contact);',
        instead: 'const other = undefined;',
      },
    ],
  },
  {
    name: 'doubled-backoff',
    seed: 8,
    replacements: [
      {
        file: 'client/operations/lifecycle/backoff.js',
        code: 'firstMs: backoffMsFirst',
        instead: 'firstMs: 2 * backoffMsFirst',
      },
    ],
  },
];
