import { toKvError } from '@kv/errors';

import type { Contact } from '../discovery/member.js';
import type { CallOptions } from '../transport/transport.js';
import { type AttemptEnd, type Bounds, type Needs, Operation } from './base-operation.js';

const noKey = Buffer.alloc(0);

export interface CallRequest<R> {
  readonly send: (contact: Contact, options: CallOptions) => Promise<R>;
  /** The node that gets the first attempt. */
  readonly first?: Contact | undefined;
  readonly isRetried?: boolean;
  readonly needs?: Needs;
}

/** An operation that is a call of its own, and not part of a batch. It is retried like a read, at any node. */
export class Call<R> extends Operation<R, R> {
  readonly name: string;
  readonly kind = 'read';
  readonly #send: CallRequest<R>['send'];
  readonly #isRetried: boolean;
  readonly #needs: Needs | undefined;
  #controller: AbortController | undefined;

  constructor(name: string, { send, first, isRetried = true, needs }: CallRequest<R>, bounds: Bounds) {
    super(noKey, 0, bounds);
    this.name = name;
    this.#send = send;
    this.first = first;
    this.#isRetried = isRetried;
    this.#needs = needs;
  }

  override get isRetried(): boolean {
    return this.#isRetried;
  }

  override get needs(): Needs | undefined {
    return this.#needs;
  }

  override start(contact: Contact): void {
    const controller = new AbortController();
    this.#controller = controller;
    const { clock } = this.attempts!.ports;
    this.#send(contact, { signal: controller.signal, timeoutMs: this.dueAtMs - clock.monotonicMs() }).then(
      (response) => {
        if (this.#controller === controller) this.complete(response, clock.monotonicMs());
      },
      (error: unknown) => {
        if (this.#controller === controller) this.lost(toKvError(error), clock.monotonicMs());
      },
    );
  }

  override end(end: AttemptEnd): void {
    const controller = this.#controller;
    this.#controller = undefined;
    if (end !== 'answered') controller?.abort(end);
  }

  protected prepare(): number {
    return 0;
  }

  protected take(): undefined {
    return undefined;
  }

  protected decode(response: R): R {
    return response;
  }
}
