import { type Action, refusalOf } from '@kv/access';
import type { RemoteEnd } from '@kv/streams';

import { refusalLinesPerSecondMax } from '../limits.js';
import type { NodePorts } from '../ports.js';
import { throttledWarnings } from '../throttled-log.js';
import { identify, identifyInTransition, type Policy, type Proof } from './identify.js';
import { authorize, type Principal } from './principal.js';

export interface GateOptions {
  /** Its users and secrets change when their files do. */
  readonly policy: Policy;
  readonly isInTransition: boolean;
}

/** Every call passes here before anything of it is read, by gRPC or by HTTP. */
export class Gate {
  /** A running total. */
  refusedCalls = 0;
  /** Calls that are open, and that only the transition has let in. */
  unprovenCalls = 0;
  readonly #options: GateOptions;
  readonly #warn;
  readonly #clients = new WeakMap<RemoteEnd, { requestsUnderWay: number }>();

  constructor(options: GateOptions, ports: Pick<NodePorts, 'clock' | 'logger'>) {
    this.#options = options;
    this.#warn = throttledWarnings(refusalLinesPerSecondMax, ports);
  }

  /**
   * @returns who calls, and what is to be called once when the call is over
   * @throws KvError `unauthenticated` or `permission-denied`
   */
  enter(proof: Proof, action: Action): { readonly principal: Principal; readonly leave: () => void } {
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
    if (later === undefined) return { principal, leave: () => undefined };
    this.#warn({ ...facts, reason: later.message }, 'this call will be refused when the transition ends');
    this.unprovenCalls += 1;
    return { principal, leave: () => void (this.unprovenCalls -= 1) };
  }

  #principalOf(proof: Proof): Principal {
    const { policy, isInTransition } = this.#options;
    const client = this.#clients.get(proof.remote) ?? { requestsUnderWay: 0 };
    this.#clients.set(proof.remote, client);
    const identifyNow = () => (isInTransition ? identifyInTransition : identify)(proof, policy);
    let users = policy.users?.current;
    let identity = identifyNow();
    return {
      client,
      // The token is hashed again only after the users have changed, not for each operation.
      identity: () => {
        if (users !== policy.users?.current) [users, identity] = [policy.users?.current, identifyNow()];
        return identity;
      },
    };
  }
}
