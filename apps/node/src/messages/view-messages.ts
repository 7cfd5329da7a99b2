/**
 * Views have the same fields on the wire. The types differ only in that generated lists are mutable, which no encoder makes use of,
 * and that generated messages may be absent.
 */
import { KvError } from '@kv/errors';
import { type Heartbeat, noVotes, type View, type Votes } from '@kv/membership';
import type * as wire from '@kv/proto/internal';
import { bitAt } from '@kv/replication';

export function fromView(view: View | undefined): wire.View | undefined {
  return view as wire.View | undefined;
}

export function toView(message: wire.View | undefined): View {
  if (message?.layout === undefined)
    throw new KvError('invalid-argument', 'the view in the message is missing or incomplete');
  return { ...message, layout: message.layout };
}

export function fromVotes(votes: Votes): wire.Votes {
  return { ...votes, accepted: fromView(votes.accepted) };
}

export function toVotes(message: wire.Votes | undefined): Votes {
  return message === undefined
    ? noVotes
    : { ...message, accepted: message.accepted && toView(message.accepted) };
}

export function fromHeartbeat(heartbeat: Heartbeat): wire.Heartbeat {
  return {
    ...heartbeat,
    headroom: heartbeat.headroom,
    eviction: heartbeat.eviction && { ...heartbeat.eviction, prefixes: [...heartbeat.eviction.prefixes] },
    suspects: bitsOf(heartbeat.suspects),
    refused: heartbeat.refused && bitsOf(heartbeat.refused),
    votes: fromVotes(heartbeat.votes),
  };
}

export function toHeartbeat(message: wire.Heartbeat, partitions: number): Heartbeat {
  return {
    ...message,
    suspects: partitionsIn(message.suspects, partitions),
    refused: message.refused && partitionsIn(message.refused, partitions),
    votes: toVotes(message.votes),
  };
}

function bitsOf(partitions: ReadonlySet<number>): Buffer {
  const last = [...partitions].reduce((highest, partition) => Math.max(highest, partition), -1);
  const bits = Buffer.alloc((last + 8) >>> 3);
  for (const partition of partitions) bits[partition >>> 3]! |= 1 << (partition & 7);
  return bits;
}

function partitionsIn(bits: Uint8Array, partitions: number): Set<number> {
  return new Set([...Array(partitions).keys()].filter((partition) => bitAt(bits, partition)));
}
