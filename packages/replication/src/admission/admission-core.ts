/**
 * The pure core that decides whether this process's data directory is the
 * newest that its member ever had (rules *Suspects* and *Incarnations*).
 *
 * The promise: a member counts in quorums, and issues timestamps, only if enough peers remember its directory durably, and
 * enough peers confirm that they remember no newer one.
 *
 * The simple version lets an empty directory count. It breaks when a disk is wiped: the member acknowledged writes with
 * it, comes back knowing nothing, and makes quorums with a member that missed them. Only the peers can tell this from a first
 * start, so they remember each member's incarnation, directory and log length.
 *
 * How many have to be asked? A directory counts once K peers remember it, and is believed once H confirmed peers said
 * that nothing contradicts it. Any H of the P = n - 1 peers must include one of any K: K + H > P. H = n/2 (rounded down)
 * makes a restart need no more peers than a quorum does anyway; so K = n - H.
 *
 * A peer that is new itself remembers nothing, so it is no witness: only peers whose own directory was confirmed count towards
 * H. At the first start of a cluster no peer is confirmed, so all P must answer, in whatever state (as in the rule *Suspects*). If two of
 * three new members could begin without the third, then so could a wiped member and a new one, while the third holds
 * acknowledged data and is away for a moment.
 *
 * Members that were restored together confirm each other, because their memories are as old as their data. So unless a peer that
 * counts already has accepted the directory, the member waits until its first probe of each peer has ended.
 */
import { nextIncarnation } from '@kv/storage';

import type { DirectoryVerdict } from './directory.js';

export interface AdmissionOptions {
  /** Returns the peers that vote in the current view, and whether this member votes too. Together they are n (rule *Across views*). */
  voters(): { readonly peers: readonly number[]; readonly hasSelf: boolean };
  readonly incarnation: number;
  /** The incarnation with which this directory was last admitted, or 0 if it never was. */
  readonly admittedBefore: number;
}

export type AdmissionInput =
  /** The core gets this input at the start, and again whenever the voters change. */
  | { readonly kind: 'start' }
  | {
      /** A peer judged the directory; if it accepted, it remembers it durably. */
      readonly kind: 'judged';
      readonly by: number;
      /** The incarnation that this member showed to the peer. */
      readonly shown: number;
      readonly verdict: DirectoryVerdict;
      /** The incarnation of this member that the peer remembered. */
      readonly remembered: number;
      /** Whether the peer's own directory is admitted. */
      readonly confirmed: boolean;
      /** Whether the peer has been admitted since its own start. */
      readonly counts: boolean;
    }
  /** A probe of this peer has ended, with or without a verdict. */
  | { readonly kind: 'probed'; readonly peer: number }
  /** The new incarnation is durable, and all partitions are marked suspect. */
  | { readonly kind: 'begun'; readonly incarnation: number };

export type AdmissionEffect =
  /** Mark all partitions suspect and begin this incarnation, durably; answer `begun`. */
  | { readonly kind: 'begin-incarnation'; readonly incarnation: number }
  /** Record the admission durably. From then on the member counts in quorums. */
  | { readonly kind: 'admit'; readonly incarnation: number };

export interface AdmissionCore {
  step(input: AdmissionInput): readonly AdmissionEffect[];
}

export function createAdmissionCore(options: AdmissionOptions): AdmissionCore {
  return new Admission(options);
}

/** In the phase `beginning` a loss was noticed, and the new incarnation is not durable yet. */
type Phase = 'asking' | 'beginning' | 'admitted';

const nothing: readonly AdmissionEffect[] = [];

class Admission implements AdmissionCore {
  readonly #options: AdmissionOptions;
  /** Maps each peer that accepted this incarnation to whether it is confirmed itself. */
  readonly #accepted = new Map<number, boolean>();
  readonly #probed = new Set<number>();
  #hasCountingWitness = false;
  #phase: Phase = 'asking';
  #incarnation: number;

  constructor(options: AdmissionOptions) {
    this.#options = options;
    this.#incarnation = options.incarnation;
  }

  step(input: AdmissionInput): readonly AdmissionEffect[] {
    switch (input.kind) {
      case 'start':
        return this.#phase === 'asking' ? this.#judge() : nothing;
      case 'probed':
        this.#probed.add(input.peer);
        return this.#phase === 'asking' ? this.#judge() : nothing;
      case 'judged':
        return this.#onJudged(input);
      case 'begun':
        this.#phase = 'asking';
        this.#incarnation = input.incarnation;
        this.#accepted.clear();
        return this.#judge();
    }
  }

  #onJudged(input: AdmissionInput & { kind: 'judged' }): readonly AdmissionEffect[] {
    const { by, shown, verdict, remembered, confirmed, counts } = input;
    if (this.#phase === 'beginning') return nothing;
    if (verdict === 'outdated') {
      // The verdict is about an earlier incarnation, and the peer knows of none above the current one. It will judge that one
      // when asked again.
      if (shown < this.#incarnation && remembered <= this.#incarnation) return nothing;
      this.#phase = 'beginning';
      const incarnation = nextIncarnation(Math.max(remembered, this.#incarnation));
      return [{ kind: 'begin-incarnation', incarnation }];
    }
    if (shown !== this.#incarnation) return nothing;
    this.#accepted.set(by, confirmed);
    this.#hasCountingWitness ||= counts;
    return this.#phase === 'admitted' ? nothing : this.#judge();
  }

  #judge(): readonly AdmissionEffect[] {
    const voters = this.#options.voters();
    const peers = voters.peers.length;
    const members = peers + (voters.hasSelf ? 1 : 0);
    const witnessesNeeded = (members >>> 1) + (voters.hasSelf ? 0 : 1);
    const isKnown = this.#options.admittedBefore === this.#incarnation;
    const rememberedNeeded = isKnown ? 0 : Math.min(peers, members - (members >>> 1));
    const remembered = voters.peers.filter((peer) => this.#accepted.has(peer)).length;
    const witnesses = voters.peers.filter((peer) => this.#accepted.get(peer) === true).length;
    if (remembered < rememberedNeeded) return nothing;
    if (witnesses < witnessesNeeded && remembered < peers) return nothing;
    const isAwaited = (peer: number): boolean => !this.#accepted.has(peer) && !this.#probed.has(peer);
    if (!this.#hasCountingWitness && voters.peers.some(isAwaited)) return nothing;
    this.#phase = 'admitted';
    return [{ kind: 'admit', incarnation: this.#incarnation }];
  }
}
