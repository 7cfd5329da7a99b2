import { describeOperation } from './describe-operation.js';
import type { Operation } from './history.js';
import type { CheckerName, Violation } from './verdict.js';

/** Collects the violations that one checker finds. Only the first few get a message. */
export class Findings {
  readonly violations: Violation[] = [];
  judged = 0;
  count = 0;
  readonly #checker: CheckerName;
  readonly #violationsMax: number;

  constructor(checker: CheckerName, violationsMax: number) {
    this.#checker = checker;
    this.#violationsMax = violationsMax;
  }

  /** Reports operations on one key, and describes each of them after the reason. */
  reportOperations(why: string, operations: readonly Operation[]): void {
    this.report(
      operations[0]?.key,
      operations,
      () => `${why}: ${operations.map(describeOperation).join('; ')}`,
    );
  }

  report(key: string | undefined, operations: readonly Pick<Operation, 'id'>[], message: () => string): void {
    this.count += 1;
    if (this.violations.length >= this.#violationsMax) return;
    this.violations.push({
      checker: this.#checker,
      message: message(),
      key,
      operations: operations.map(({ id }) => id),
    });
  }
}
