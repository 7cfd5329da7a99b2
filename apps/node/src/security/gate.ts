import { type Action, isUnchangedUser, refusalOf } from '@kv/access';
import { KvError } from '@kv/errors';
import type { RemoteEnd } from '@kv/streams';

import type { BasePorts } from '../base-ports.js';
import { throttledWarnings } from '../common/throttled-log.js';
import { refusalLinesPerSecondMax, reloadIntervalMs } from '../limits.js';
import { identify, identifyInTransition, type Policy, type Proof } from './identify.js';
import { authorize, type ClientLoad, type Principal } from './principal.js';

export interface GateOptions {
  /** The policy's users and secrets change when their files do. */
  readonly policy: Policy;
  readonly isInTransition: boolean;
}

/** Every call passes here before anything of it is read, by gRPC or by HTTP. */
export class Gate {
  /** The number of calls that were refused since the start. */
  refusedCalls = 0;
  /** The number of open calls that were let in only because of `--transition`. */
  unprovenCalls = 0;
  readonly #options: GateOptions;
  readonly #warn;
  readonly #clients = new WeakMap<RemoteEnd, ClientLoad>();
  readonly #timers: BasePorts['timers'];
  /** For each open call of a user, a function that ends the call if that user is gone or has lost the right. */
  readonly #checks = new Set<() => void>();
  #cancelChecks: (() => void) | undefined;

  constructor(options: GateOptions, ports: Pick<BasePorts, 'clock' | 'logger' | 'timers'>) {
    this.#timers = ports.timers;
    this.#options = options;
    this.#warn = throttledWarnings(refusalLinesPerSecondMax, ports);
  }

  /**
   * Authenticates and authorizes a call.
   *
   * @param end is called once a second from the removal of the call's user, or of its last right for the action, until the call is over
   * @returns the caller's principal, and `leave`, which must be called once when the call is over
   * @throws KvError `unauthenticated` or `permission-denied`
   */
  enter(
    proof: Proof,
    action: Action,
    end?: (error: KvError) => void,
  ): { readonly principal: Principal; readonly leave: () => void } {
    const { policy, isInTransition } = this.#options;
    const principal = this.#principalOf(proof);
    const facts = { from: proof.remote.address, action };
    try {
      authorize(principal.identity(), action);
    } catch (error) {
      this.refusedCalls += 1;
      this.#warn({ ...facts, reason: (error as Error).message }, 'a call was refused');
      throw error;
    }
    const later = isInTransition ? refusalOf(identify(proof, policy), action) : undefined;
    if (later === undefined) return { principal, leave: this.#track(principal, action, end) };
    this.#warn({ ...facts, reason: later.message }, 'this call will be refused when the transition ends');
    this.unprovenCalls += 1;
    return { principal, leave: () => void (this.unprovenCalls -= 1) };
  }

  /** Ends the open calls whose user is gone, or has lost the right. */
  checkOpenCalls(): void {
    for (const check of this.#checks) check();
  }

  /**
   * Ends the call when its user loses the right, and returns a function that stops checking. An idle session or an unread
   * watch asks for no right, and would otherwise keep its place for ever.
   */
  #track(principal: Principal, action: Action, end: ((error: KvError) => void) | undefined): () => void {
    if (
      end === undefined ||
      this.#options.policy.users === undefined ||
      principal.identity().kind !== 'user'
    ) {
      return () => undefined;
    }
    const check = (): void => {
      const refusal = refusalOf(principal.identity(), action);
      if (refusal !== undefined) end(new KvError(refusal.code, refusal.message));
    };
    this.#checks.add(check);
    this.#checkLater();
    return () => {
      this.#checks.delete(check);
      if (this.#checks.size > 0) return;
      this.#cancelChecks?.();
      this.#cancelChecks = undefined;
    };
  }

  #checkLater(): void {
    this.#cancelChecks ??= this.#timers.after(reloadIntervalMs, () => {
      this.#cancelChecks = undefined;
      this.checkOpenCalls();
      if (this.#checks.size > 0) this.#checkLater();
    });
  }

  #principalOf(proof: Proof): Principal {
    const { policy, isInTransition } = this.#options;
    const client = this.#clients.get(proof.remote) ?? { requestsUnderWay: 0, bytesUnderWay: 0 };
    this.#clients.set(proof.remote, client);
    const identifyNow = () => (isInTransition ? identifyInTransition : identify)(proof, policy);
    let users = policy.users?.current;
    let identity = identifyNow();
    return {
      client,
      address: proof.remote.address,
      // The token is hashed again only after its user has changed, not for each operation.
      identity: () => {
        if (users !== policy.users?.current) {
          users = policy.users!.current;
          if (!isUnchangedUser(identity, users.byName)) identity = identifyNow();
        }
        return identity;
      },
    };
  }
}
