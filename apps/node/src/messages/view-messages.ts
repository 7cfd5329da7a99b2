/**
 * Views have the same fields on the wire. The types differ only in that generated lists are mutable, which no encoder makes use of,
 * and that generated messages may be absent.
 */
import { KvError } from '@kv/errors';
import { type Heartbeat, noVotes, type View, type Votes } from '@kv/membership';
import type * as wire from '@kv/proto/internal';

export function fromView(view: View | undefined): wire.View | undefined {
  return view as wire.View | undefined;
}

export function toView(message: wire.View | undefined): View {
  if (message?.layout === undefined) throw new KvError('invalid-argument', 'the message holds no whole view');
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
  return { ...heartbeat, headroom: heartbeat.headroom, votes: fromVotes(heartbeat.votes) };
}

export function toHeartbeat(message: wire.Heartbeat): Heartbeat {
  return { ...message, votes: toVotes(message.votes) };
}
