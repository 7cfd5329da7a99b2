/** Asks all nodes while none is known to answer. However many operations wait, they share one search. */
import { otherEndpointsWaitMs, searchPauseMs, searchStaggerMs } from '../../limits/health.js';
import type { TimePorts } from '../../ports.js';
import type { Contact, Member } from '../health/member.js';

export interface SearchPorts extends TimePorts {
  /** Returns the nodes to ask, in order of preference. */
  readonly candidates: () => readonly Member[];
  readonly checkHealth: (member: Member) => Promise<void>;
  /** Called when the search has stopped waiting for answers. @throws KvError if no node can be used */
  readonly conclude: (beganAtMs: number) => Contact;
}

export interface SearchTerms {
  /** The client has no cluster yet, so the first answer has to be compared with those of the other endpoints. */
  readonly compares: boolean;
  /** The time limit of the operation that waits for the search. */
  readonly timeoutMs: number;
}

export class Search {
  readonly #ports: SearchPorts;
  readonly #cancels: (() => void)[] = [];
  #running: Promise<Contact> | undefined;
  #nextAtMs = -Infinity;

  constructor(ports: SearchPorts) {
    this.#ports = ports;
  }

  /** Joins the search in flight, or begins one. An earlier result is never used again, so nodes that are back are found. */
  find(terms: SearchTerms): Promise<Contact> {
    this.#running ??= this.#run(terms).finally(() => {
      this.#running = undefined;
    });
    return this.#running;
  }

  /** Cancels the timers. */
  rest(): void {
    for (const cancel of this.#cancels.splice(0)) cancel();
  }

  async #run(terms: SearchTerms): Promise<Contact> {
    const { clock, candidates, conclude } = this.#ports;
    const pauseMs = this.#nextAtMs - clock.monotonicMs();
    if (pauseMs > 0) await this.#sleep(pauseMs);
    const beganAtMs = clock.monotonicMs();
    const members = candidates();
    await (terms.compares ? this.#askAll(members, terms) : this.#askPreferredFirst(members, terms));
    this.rest();
    try {
      return conclude(beganAtMs);
    } finally {
      const isFound = members.some(({ contact }) => contact !== undefined);
      this.#nextAtMs = isFound ? -Infinity : clock.monotonicMs() + searchPauseMs;
    }
  }

  /** Without this head start the node that has just failed an operation might answer first, again and again. */
  async #askPreferredFirst(members: readonly Member[], terms: SearchTerms): Promise<void> {
    const preferred = members[0]!;
    if (!preferred.hasTimedOut)
      await Promise.race([this.#ports.checkHealth(preferred), this.#sleep(searchStaggerMs)]);
    // If the preferred node's health check has failed already, it is not asked again.
    const isOver = !preferred.hasTimedOut && preferred.healthCheck === undefined;
    if (preferred.contact === undefined) await this.#askAll(isOver ? members.slice(1) : members, terms);
  }

  /**
   * Resolves once a node can be used, or the wait for the others is not worth it. Their health checks go on.
   */
  async #askAll(members: readonly Member[], { compares, timeoutMs }: SearchTerms): Promise<void> {
    const healthChecks = members.map((member) => {
      // The node may have passed a health check in the background meanwhile.
      const healthCheck = member.contact === undefined ? this.#ports.checkHealth(member) : Promise.resolve();
      if (!member.hasTimedOut) return healthCheck;
      // A far node that is back needs the round trips of a new connection, and then that of its answer.
      return Promise.race([healthCheck, this.#sleep(searchStaggerMs + 2 * member.roundTrip.allowanceMs)]);
    });
    const all = Promise.all(healthChecks);
    const firstUsable = new Promise<void>((resolve) => {
      for (const [index, member] of members.entries()) {
        void healthChecks[index]!.then(() => {
          if (compares ? member.health?.isServing === true : member.contact !== undefined) resolve();
        });
      }
    });
    await Promise.race([all, firstUsable]);
    if (compares) await Promise.race([all, this.#sleep(Math.min(otherEndpointsWaitMs, timeoutMs / 4))]);
  }

  #sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.#cancels.push(this.#ports.timers.after(delayMs, resolve)));
  }
}
