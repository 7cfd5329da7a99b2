/**
 * Faulty streams of notices, for the bugs in `watch-bugs.ts`. Each replaces the `askForNotices` of one node.
 */
import type { NodeWatchesPorts } from '@kv/node';
import type { NoticesReply, NoticesRequest } from '@kv/replication';

type Ask = NodeWatchesPorts['askForNotices'];
type Selectors = NoticesRequest['subscribe'];

/**
 * Sends each subscription one ping late: with the ping of the first mark, not the one that should confirm it.
 */
export function subscribingLate({ askForNotices }: NodeWatchesPorts): Ask {
  const held = new Map<number, Selectors>();
  return (member, request, timeoutMs) => {
    if (!isPing(request)) return askForNotices(member, request, timeoutMs);
    const subscribe = request.stream === 0 ? [] : (held.get(member) ?? []);
    held.set(member, request.subscribe);
    return askForNotices(member, { ...request, subscribe }, timeoutMs);
  };
}

/** Strips the notices from the answers to pings. They arrive only with the call that waits for notices. */
export function pingingPastNotices({ askForNotices }: NodeWatchesPorts): Ask {
  return async (member, request, timeoutMs) => {
    const reply = await askForNotices(member, request, timeoutMs);
    return isPing(request) ? { ...reply, keys: [], through: 0 } : reply;
  };
}

/** Once two sources have answered their pings, the third is taken to have answered too. */
export function pingingAQuorum({ askForNotices, epoch, timers }: NodeWatchesPorts): Ask {
  let round: { answers: number; readonly rest: (() => void)[] } | undefined;
  return (member, request, timeoutMs) => {
    const asked = askForNotices(member, request, timeoutMs);
    if (!isPing(request) || request.stream === 0 || request.subscribe.length > 0) return asked;
    // The pings of one mark are all sent in one turn.
    if (round === undefined) timers.nextTurn(() => (round = undefined));
    const own = (round ??= { answers: 0, rest: [] });
    return new Promise((resolve, reject) => {
      own.rest.push(() => resolve({ stream: request.stream, keys: [], through: 0, epoch: epoch() }));
      asked.then((reply) => {
        resolve(reply);
        if ((own.answers += 1) === 2) for (const answer of own.rest) answer();
      }, reject);
    });
  };
}

interface Reopened {
  /** The id that the owner gave the reopened stream. */
  readonly stream: number;
  /** The numbers of the reopened stream's notices continue from here. */
  readonly after: number;
}

/** A stream that fails is opened again with its subscriptions, and the watches are not told. */
export function reconnectingQuietly({ askForNotices }: NodeWatchesPorts): Ask {
  /** The subscriptions of each stream, by its original id. */
  const subscribed = new Map<number, Selectors>();
  const reopened = new Map<number, Reopened>();
  const reopen = async (
    member: number,
    request: NoticesRequest,
    timeoutMs: number,
  ): Promise<NoticesReply> => {
    const subscribe = subscribed.get(request.stream) ?? [];
    const opening = { ...request, stream: 0, received: 0, sequence: 1, subscribe, waitMs: 0 };
    const reply = await askForNotices(member, opening, timeoutMs);
    reopened.set(request.stream, { stream: reply.stream, after: request.received });
    return { ...reply, stream: request.stream, keys: [], through: 0 };
  };
  return async (member, request, timeoutMs) => {
    const { stream, after } = reopened.get(request.stream) ?? { stream: request.stream, after: 0 };
    try {
      const received = Math.max(0, request.received - after);
      const reply = await askForNotices(member, { ...request, stream, received }, timeoutMs);
      const name = request.stream === 0 ? reply.stream : request.stream;
      subscribed.set(name, [...(subscribed.get(name) ?? []), ...request.subscribe]);
      return { ...reply, stream: name, through: after + reply.through };
    } catch (error) {
      if (request.stream === 0 || request.closes) throw error;
      return reopen(member, request, timeoutMs);
    }
  };
}

function isPing({ waitMs, closes }: NoticesRequest): boolean {
  return waitMs === 0 && !closes;
}
