import { EventEmitter, once } from 'node:events';

/** Holds a request in its handler while a test does something else. */
export class Pause {
  readonly #events = new EventEmitter();

  async hold(): Promise<void> {
    this.#events.emit('held');
    await once(this.#events, 'released');
  }

  /** Waits until a request is held, calls the function, and then lets the request go on. */
  async during<Result>(act: () => Promise<Result>): Promise<Result> {
    await once(this.#events, 'held');
    try {
      return await act();
    } finally {
      this.#events.emit('released');
    }
  }
}
