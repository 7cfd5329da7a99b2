/** Records which partitions may have lost records, and why. A recovery only ever adds to it. */
export class Damage {
  readonly #count: number;
  readonly #partitions = new Set<number>();
  readonly #inFiles = new Set<number>();
  readonly #reasons: string[] = [];

  constructor(partitions: number) {
    this.#count = partitions;
  }

  get partitions(): ReadonlySet<number> {
    return this.#partitions;
  }

  /** The partitions whose files are damaged. The others may only have lost unsynced writes in a crash. */
  get inFiles(): ReadonlySet<number> {
    return this.#inFiles;
  }

  /** Holds one sentence for each damage, in the order in which they were found. */
  get reasons(): readonly string[] {
    return this.#reasons;
  }

  add(partitions: Iterable<number>, reason: string): void {
    for (const partition of partitions) {
      this.#partitions.add(partition);
      this.#inFiles.add(partition);
    }
    this.#reasons.push(reason);
  }

  /** Marks every partition, for a loss whose partitions are unknown. */
  addAll(reason: string): void {
    for (let partition = 0; partition < this.#count; partition += 1) this.#inFiles.add(partition);
    this.addCrash(reason);
  }

  /** Marks every partition, but calls no file damaged. */
  addCrash(reason: string): void {
    for (let partition = 0; partition < this.#count; partition += 1) this.#partitions.add(partition);
    this.#reasons.push(`${reason}: every partition is affected`);
  }
}
