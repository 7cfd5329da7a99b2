import { fewWritersMax, writersSample } from '../limits.js';
import type { ClientLoad } from '../security/principal.js';

/** Finds out whether so many clients propose versions here that they should spread their writes (protocol rule *Fast path*). */
export class RecentWriters {
  readonly #clients = new Set<ClientLoad | undefined>();
  #writesInSample = 0;

  /** Counts a write, and returns whether the current sample has many clients. */
  areManyWith(client: ClientLoad | undefined): boolean {
    if (this.#writesInSample === writersSample) {
      this.#writesInSample = 0;
      this.#clients.clear();
    }
    this.#writesInSample += 1;
    return this.#clients.size > fewWritersMax || this.#clients.add(client).size > fewWritersMax;
  }
}
