import type { Listener } from '../ports.js';
import type { Connection } from './connection.js';

/** Makes the gateway look like a Redis that is away, for as long as the cluster has no quorum. */
export class OutageSwitch {
  readonly #listener: Listener;
  readonly #connections: Iterable<Connection>;
  readonly #log: ((message: string) => void) | undefined;
  #state: 'open' | 'closed' | 'opening' | 'stopped' = 'open';
  #lastMessage = '';

  constructor(listener: Listener, connections: Iterable<Connection>, log?: (message: string) => void) {
    this.#listener = listener;
    this.#connections = connections;
    this.#log = log;
  }

  /** @param loss says why the quorum is lost, if it is */
  follow(loss: string | undefined): void {
    if (loss === undefined && this.#state === 'closed') void this.#open();
    if (loss === undefined || this.#state !== 'open') return;
    this.#state = 'closed';
    this.#close();
    this.#tell(`closed the port until the cluster has a quorum again: ${loss}`);
  }

  /** Closes the port and the connections for good. */
  stop(): void {
    this.#state = 'stopped';
    this.#close();
  }

  /** Clients resend unanswered commands, so each connection first answers those that it has begun. */
  #close(): void {
    this.#listener.close();
    for (const connection of this.#connections) connection.stop();
  }

  async #open(): Promise<void> {
    this.#state = 'opening';
    const failure = await this.#listener.reopen!().then(() => undefined, String);
    this.#endOpening(failure);
  }

  /** Another process may have taken the port meanwhile. The next sweep then tries again. */
  #endOpening(failure: string | undefined): void {
    if (this.#state === 'stopped') this.#close();
    else if (failure === undefined) {
      this.#state = 'open';
      this.#tell('opened the port, because the cluster has a quorum again');
    } else {
      this.#state = 'closed';
      this.#tell(`cannot open the port again, and keeps trying: ${failure}`);
    }
  }

  #tell(message: string): void {
    if (message !== this.#lastMessage) this.#log?.(message);
    this.#lastMessage = message;
  }
}
