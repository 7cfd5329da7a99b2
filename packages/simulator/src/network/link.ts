import type { Cpu } from '../world/simulated-process.js';

/** One direction of the path between two hosts, with its current faults. */
export interface Link {
  readonly from: string;
  readonly to: string;
  /** The zones of the two hosts, if they differ. */
  readonly border: Border | undefined;
  /** Half of the round trip between the zones of the two hosts. */
  readonly distanceMs: number;
  /** A packet leaves once this CPU has done the work before it. */
  senderCpu?: Cpu | undefined;
  /** The ids of the network partitions that cut this link. Nothing passes while there is one. */
  readonly cuts: Set<number>;
  /** Extra latency for every packet. */
  slowMs: number;
  /** The largest random delay that is added to a packet, so that packets overtake each other. */
  jitterMs: number;
  /** The probability that a packet is lost. The transport may retransmit it; if not, its call is lost too. */
  loss: number;
  /** Probability that a request arrives twice. */
  duplicates: number;
  /** The packets that wait for a network partition to end. */
  held: (PacketOptions & { readonly arrive: () => void })[];
  /** In an ordered network, these packets are on their way, with the oldest first. */
  readonly inFlight: (() => void)[];
  /** In an ordered network, no new packet arrives before this time. */
  lastArrivalMs: number;
}

export interface Border {
  readonly from: string | undefined;
  readonly to: string | undefined;
}

export interface PacketOptions {
  /** The size of the message, without headers. */
  readonly bytes?: number;
  /** On a shared line, the stream of batches takes turns with the other calls. */
  readonly isBatch?: boolean;
  /** Is called on a shared line when a part of the message arrives that is not its last. */
  readonly onPart?: ((arrivedBytes: number) => void) | undefined;
  /** Is called when a cut ends that has cost this packet. */
  readonly onDropped?: () => void;
}

export function createLink(path: Pick<Link, 'from' | 'to' | 'border' | 'distanceMs'>): Link {
  return {
    ...path,
    cuts: new Set(),
    slowMs: 0,
    jitterMs: 0,
    loss: 0,
    duplicates: 0,
    held: [],
    inFlight: [],
    lastArrivalMs: 0,
  };
}
