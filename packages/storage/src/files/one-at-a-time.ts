/** Runs tasks in the order in which they came, each after the one before it has ended, however that ended. */
export class OneAtATime {
  #last: Promise<unknown> = Promise.resolve();
  /** The number of tasks that are running or waiting. */
  #tasks = 0;

  /** While this is true, synchronous work cannot overlap with any task. */
  get isIdle(): boolean {
    return this.#tasks === 0;
  }

  run<Result>(task: () => Promise<Result>): Promise<Result> {
    this.#tasks += 1;
    const result = this.#last.then(task);
    this.#last = result.then(this.#ended, this.#ended);
    return result;
  }

  /** Resolves once the tasks that have come so far have ended. */
  async drained(): Promise<void> {
    await this.#last;
  }

  readonly #ended = (): void => {
    this.#tasks -= 1;
  };
}
