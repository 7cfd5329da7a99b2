import type { Replacement } from '../bugs/seams.js';

/** A change that leaves the client correct but makes it worse. It is planted to prove that the comparison reports it. */
export interface ClientRegression {
  readonly name: string;
  /** Matches the situations in which the regression is likely to show. */
  readonly situations: RegExp;
  readonly replacements: readonly Replacement[];
}

/** A get at `one` depends on a single node, and between near nodes no round trip hides its delay. */
const failoversOfSingleGets = /^failovers\/(lan|one-zone|zones)\/.*get-one/;

export const clientRegressions: readonly ClientRegression[] = [
  {
    name: 'no-hedges',
    situations: failoversOfSingleGets,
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
    situations: failoversOfSingleGets,
    replacements: [
      {
        file: 'client/operations/lifecycle/backoff.js',
        code: 'firstMs: backoffMsFirst',
        instead: 'firstMs: 2 * backoffMsFirst',
      },
    ],
  },
];
