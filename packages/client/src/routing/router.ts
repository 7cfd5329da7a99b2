/**
 * To whom an operation is sent: the owner that its replica set prefers in this turn, or the next one if that does not
 * answer; a hot key to its home. Any node takes any key, so this saves ways between nodes and messages, and spreads the work;
 * nothing depends on it, and whatever is not known, or does not answer, leads to the endpoint that is used anyway.
 */
import { xxh32 } from '@kv/ring/xxh32';

import type { EndpointPool } from '../discovery/endpoint-pool.js';
import type { Contact, Member } from '../discovery/member.js';
import {
  groupOperations,
  preferredOperations,
  ringAgeMsMax,
  ringLookOperations,
  ringRefreshMs,
} from '../limits.js';
import type { SystemPorts } from '../ports.js';
import { HotKeys, slotOf } from './hot-keys.js';
import { PreferredNode, shareOf } from './preferred-node.js';
import { type RingView, ringViewOf } from './ring-view.js';

export interface RouterPorts extends SystemPorts {
  readonly endpoints: EndpointPool;
}

/** An operation on its way. */
export interface Routed {
  readonly key: Buffer;
  readonly isWrite: boolean;
  /** Any other node would forward it to the key's first owner (protocol rule 26). Default false. */
  readonly isUpdate?: boolean;
  /** Of its key among the hot ones; negative while it is not counted. */
  slot: number;
}

/** What is known of a cluster. */
interface Routes {
  readonly ring: RingView;
  /** In the order of the ring's addresses. */
  readonly members: readonly Member[];
  readonly preferred: PreferredNode;
}

export class Router {
  readonly #isOn: boolean;
  readonly #ports: RouterPorts;
  #routes: Routes | undefined;
  readonly #hotKeys = new HotKeys();
  #underWay = 0;
  #untilLook = ringLookOperations;
  #isOutdated = true;
  #isFetching = false;
  #askAgainAtMs = -Infinity;

  constructor({ isOn }: { readonly isOn: boolean }, ports: RouterPorts) {
    this.#isOn = isOn;
    this.#ports = ports;
    ports.endpoints.onClusterLeft = () => this.#forgetRoutes();
  }

  /** Whether there is more than one node to ask. */
  get hasAlternatives(): boolean {
    return this.#ports.endpoints.size > 1 || (this.#routes?.members.length ?? 0) > 1;
  }

  /**
   * Whom to send it to; undefined: nobody is known to answer now. To be followed by `over`.
   *
   * @param failed whom it was sent to before: another owner is asked, if there is one
   */
  begin(operation: Routed, failed?: Contact): Contact | undefined {
    const { known } = this.#ports.endpoints;
    this.#untilLook -= 1;
    if (this.#untilLook === 0) this.#lookAtAge();
    if (this.#isOn && this.#isOutdated) this.#fetch();
    // What has no key goes to any.
    if (this.#routes === undefined || operation.key.length === 0) return known;
    const { ring, preferred } = this.#routes;
    const hash = xxh32(operation.key);
    const slot = slotOf(hash);
    const owners = ring.ownersOf(hash);
    let contact: Contact | undefined;
    if (operation.isUpdate === true)
      contact = this.#ownerFrom(0, ring.preferenceListOf(hash), Infinity, failed);
    else if (this.#hotKeys.goesHome(slot))
      contact = this.#ownerFrom(homeOf(hash, owners), owners, Infinity, failed);
    else contact = this.#ownerFrom(preferred.next(owners, this.#underWay), owners, Infinity, failed);
    if (contact === undefined) return known;
    // The answers of other replica sets arrive in this turn too, and each brings a part of this batch.
    if (ring.replicaSets > 1 && this.#underWay >= groupOperations) contact.queue.gather();
    operation.slot = slot;
    this.#underWay += 1;
    if (operation.isWrite) this.#hotKeys.beginWrite(slot);
    return contact;
  }

  /** It was answered, or given up. */
  over(operation: Routed): void {
    const { slot } = operation;
    if (slot < 0) return;
    operation.slot = -1;
    this.#underWay -= 1;
    if (operation.isWrite) this.#hotKeys.endWrite(slot);
  }

  /** The owners may differ for a moment. */
  isContended(operation: Routed): boolean {
    return this.#hotKeys.hasOtherWrites(operation);
  }

  /** Operations that were sent to owners of their keys. */
  get underWay(): number {
    return this.#underWay;
  }

  /** So many owners are a majority; 0 = not known. */
  get quorum(): number {
    return this.#routes?.ring.quorum ?? 0;
  }

  get takesExpiringWrites(): boolean {
    return this.#routes?.ring.takesExpiringWrites === true;
  }

  /** Number of the member that is reached so; 0 = not known. */
  memberOf({ endpoint }: Contact): number {
    return this.#routes?.ring.memberAt(endpoint) ?? 0;
  }

  /** Another owner of the key, if one is known to answer. */
  another(key: Buffer, than: Contact): Contact | undefined {
    if (this.#routes === undefined) return undefined;
    const { ring, preferred } = this.#routes;
    const owners = ring.ownersOf(xxh32(key));
    return this.#ownerFrom(preferred.placeAmong(owners), owners, this.#loadMax, than);
  }

  /** A member's part of what is under way, and some more. */
  get #loadMax(): number {
    return shareOf(this.#underWay, this.#routes!.members.length) + preferredOperations;
  }

  /** The first owner at this place or behind it that answers and has room; if none has, the one with the least load. */
  #ownerFrom(
    place: number,
    owners: readonly number[],
    loadMax: number,
    except?: Contact,
  ): Contact | undefined {
    const { members } = this.#routes!;
    let first = 0;
    while (first < owners.length && owners[first]! < place) first += 1;
    let full: Contact | undefined;
    for (let i = 0; i < owners.length; i += 1) {
      const contact = this.#ports.endpoints.reach(members[owners[(first + i) % owners.length]!]!);
      if (contact === undefined || contact.queue === except?.queue) continue;
      if (contact.queue.load <= loadMax) return contact;
      if (full === undefined || contact.queue.load < full.queue.load) full = contact;
    }
    return full;
  }

  /** A node failed, or knows another ring. */
  doubt(): void {
    this.#isOutdated = true;
  }

  #forgetRoutes(): void {
    this.#routes = undefined;
    this.#askAgainAtMs = -Infinity;
    this.doubt();
  }

  #lookAtAge(): void {
    this.#untilLook = ringLookOperations;
    if (this.#ports.clock.monotonicMs() > this.#askAgainAtMs + ringAgeMsMax) this.doubt();
  }

  #fetch(): void {
    const { endpoints, clock } = this.#ports;
    const nowMs = clock.monotonicMs();
    if (this.#isFetching || nowMs < this.#askAgainAtMs) return;
    // All listed endpoints may have been replaced since.
    const contact = endpoints.reachable();
    if (contact === undefined) return;
    this.#isFetching = true;
    this.#askAgainAtMs = nowMs + ringRefreshMs;
    endpoints
      .describe(contact)
      .then(
        (response) => this.#learn(ringViewOf(response)),
        () => undefined, // Asked again, with the next operation after a while.
      )
      .finally(() => {
        this.#isFetching = false;
      })
      .catch(() => undefined);
  }

  #learn(ring: RingView | undefined): void {
    this.#isOutdated = false;
    // An older one comes from a node that has not heard of the change.
    if (ring === undefined || (this.#routes !== undefined && ring.epoch < this.#routes.ring.epoch)) return;
    const { endpoints, random, timers } = this.#ports;
    const members = ring.addresses.map((address) => endpoints.member(address));
    // Met now, so that they can be asked once they are needed.
    for (const member of members) endpoints.reach(member);
    // Many clients begin at many owners.
    const rank = random.uint32() % members.length;
    const loadOf = (of: number): number => endpoints.reach(members[of]!)?.queue.load ?? Infinity;
    const preferred = new PreferredNode({ members: members.length, rank, loadOf }, timers);
    this.#hotKeys.fitTo(members.length);
    this.#routes = { ring, members, preferred };
  }
}

/** The same for all clients. */
function homeOf(hash: number, owners: readonly number[]): number {
  return owners[hash % owners.length] ?? 0;
}
