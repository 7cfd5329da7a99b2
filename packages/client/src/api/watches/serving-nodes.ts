/**
 * Ends the calls of watches at a node that has fallen sick (rule *Gaps*).
 * A frozen node keeps its connections open, and marks are too rare to show that in time.
 * So a node whose watches are quiet is checked like one at which an operation is late. One check serves all of them.
 */
import { watchQuietMsMax } from '../../limits.js';
import type { Contact } from '../../nodes/health/member.js';
import { errorOf, type Sickness } from '../../nodes/health/sickness.js';
import type { EndpointPool } from '../../nodes/pool/endpoint-pool.js';
import type { NodeChecks } from '../../nodes/pool/node-checks.js';
import { Schedule, type Scheduled } from '../../operations/lifecycle/schedule.js';
import type { TimePorts } from '../../ports.js';
import type { WatchCall } from './watch-call.js';

export interface ServingNodesPorts extends TimePorts {
  readonly checks: NodeChecks;
  readonly endpoints: Pick<EndpointPool, 'nodes' | 'reach'>;
}

interface ServingNode extends Scheduled {
  contact: Contact;
  readonly calls: Set<WatchCall>;
  /** When a page of any of the calls last arrived. */
  heardAtMs: number;
}

export class ServingNodes {
  readonly #ports: ServingNodesPorts;
  readonly #nodes = new Map<Contact['queue'], ServingNode>();
  readonly #schedule: Schedule<ServingNode>;

  constructor(ports: ServingNodesPorts) {
    this.#ports = ports;
    const onDue = (node: ServingNode, nowMs: number): void => this.#checkIfQuiet(node, nowMs);
    this.#schedule = new Schedule({ onDue, onTick: () => undefined }, ports);
  }

  /** Minds the call until it ends. */
  add(call: WatchCall): void {
    const { clock } = this.#ports;
    const { contact } = call;
    const node = this.#nodes.get(contact.queue) ?? this.#begin(contact);
    node.contact = contact;
    node.calls.add(call);
    call.onPage = () => (node.heardAtMs = clock.monotonicMs());
    call.ended.addEventListener('abort', () => {
      node.calls.delete(call);
      if (node.calls.size > 0) return;
      this.#nodes.delete(contact.queue);
      this.#schedule.remove(node);
    });
  }

  #begin(contact: Contact): ServingNode {
    const nowMs = this.#ports.clock.monotonicMs();
    const place = { dueAtMs: 0, before: undefined, after: undefined };
    const node: ServingNode = { contact, calls: new Set(), heardAtMs: nowMs, ...place };
    this.#nodes.set(contact.queue, node);
    this.#schedule.add(node, nowMs);
    this.#schedule.set(node, nowMs + watchQuietMsMax, nowMs);
    return node;
  }

  #checkIfQuiet(node: ServingNode, nowMs: number): void {
    const isQuiet = this.#isQuiet(node, nowMs);
    this.#schedule.set(node, (isQuiet ? nowMs : node.heardAtMs) + watchQuietMsMax, nowMs);
    if (!isQuiet) return;
    const { checks, endpoints } = this.#ports;
    void checks.check(node.contact, { probe: false }).then(() => {
      // A node is left only for one that is known to answer, and a client that only watches may know none yet.
      if (node.contact.member.isOverdue) for (const member of endpoints.nodes) endpoints.reach(member);
    });
  }

  /** Ends the calls at a sick node, unless it still sends pages. */
  leave({ queue }: Contact, sickness: Sickness): void {
    const node = this.#nodes.get(queue);
    if (node === undefined || !this.#isQuiet(node, this.#ports.clock.monotonicMs())) return;
    for (const call of node.calls) call.end(errorOf(sickness));
  }

  loopDelayMs(nowMs: number): number {
    return this.#schedule.delayedMs(nowMs);
  }

  #isQuiet({ heardAtMs }: ServingNode, nowMs: number): boolean {
    return nowMs >= heardAtMs + watchQuietMsMax;
  }
}
