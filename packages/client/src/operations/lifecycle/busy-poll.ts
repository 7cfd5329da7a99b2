import type { TimePorts } from '../../ports.js';

/**
 * Keeps the event loop awake while a reply is expected. Waking a sleeping process takes an interrupt to an idle core, which on a
 * virtual machine takes as long as the rest of the round trip. The price is one busy CPU core.
 */
export class BusyPoll {
  readonly #pollMs: number;
  readonly #ports: TimePorts;
  #untilMs = 0;
  #isAwake = false;

  /** @param options.pollMs How long to poll after the latest operation began. 0 turns polling off. */
  constructor({ pollMs }: { readonly pollMs: number }, ports: TimePorts) {
    this.#pollMs = pollMs;
    this.#ports = ports;
  }

  /** Starts or prolongs the polling when an operation begins. */
  expect(nowMs: number): void {
    if (this.#pollMs === 0) return;
    this.#untilMs = nowMs + this.#pollMs;
    if (this.#isAwake) return;
    this.#isAwake = true;
    this.#ports.timers.nextTurn(this.#look);
  }

  /** Stops the polling when no more replies are expected. */
  rest(): void {
    this.#untilMs = 0;
  }

  readonly #look = (): void => {
    if (this.#ports.clock.monotonicMs() < this.#untilMs) this.#ports.timers.nextTurn(this.#look);
    else this.#isAwake = false;
  };
}
