/** Gives one promise to all who wait until nothing is in flight: a caller that has ended its stream, and a node that stops. */
export class Drain {
  #drained: Promise<void> | undefined;
  #resolve = (): void => undefined;

  /** Once the drain has begun, new requests are refused. */
  get hasBegun(): boolean {
    return this.#drained !== undefined;
  }

  begin(isIdle: boolean): Promise<void> {
    this.#drained ??= new Promise((resolve) => {
      this.#resolve = resolve;
    });
    if (isIdle) this.#resolve();
    return this.#drained;
  }

  /** Reports that nothing is in flight any more. */
  finish(): void {
    this.#resolve();
  }
}
