/**
 * The commands that change a connection's subscriptions. A change takes effect when its command begins, and messages queue behind the
 * command's reply. So a channel's messages come between its two confirmations, and pipelined commands share a write of the registration.
 */
import { isKvError, KvError } from '@kv/client';

import type { Words } from '../commands/arguments.js';
import { answer, answerLater, type Plan } from '../commands/step.js';
import { type Kind, kinds, nameOfTopic, type Topic, topicOf } from '../commands/topics.js';
import type { Turn } from '../commands/turn.js';
import { feedSilenceMsMax } from '../limits.js';
import type { Feed } from '../pubsub/feed.js';
import { Subscriber } from '../pubsub/subscriber.js';
import { isDoneWithin } from '../pubsub/waiting.js';
import { type Reply, sizeOf } from '../resp/reply.js';
import { isPassing } from '../store/failures.js';
import type { Action, Alone } from './command.js';
import type { Session } from './session.js';

const commandPrefixes = { [kinds.channel]: '', [kinds.pattern]: 'p', [kinds.shard]: 's' } as const;

export function subscribeTo(kind: Kind): (words: Words, session: Session) => Action {
  return (words, session) => {
    const { pubsub } = session.shared;
    const topics = words.slice(1).map((word) => topicOf(kind, word));
    const { subscriber } = session;
    if (subscriber === undefined) return firstSubscription(kind, topics, session);
    pubsub.checkEviction();
    const reply = add(kind, topics, subscriber);
    const run = async (): Promise<Reply> => {
      // Later commands and messages already count on the subscription, so it cannot be taken back alone.
      await waitForFeed(subscriber.feed, session).catch((error: unknown) => {
        session.link.drain();
        throw failed(error, session);
      });
      return reply;
    };
    return answerLater(sizeOf(reply), run);
  };
}

/** The first subscription runs alone, so that a refusal leaves an ordinary connection. */
function firstSubscription(kind: Kind, topics: readonly Topic[], session: Session): Alone {
  const { pubsub } = session.shared;
  return async (turn) => {
    try {
      await session.admit(turn);
      await pubsub.prepareSubscribing(session.store.client, () => session.timeoutMsOf(turn));
      const subscriber = new Subscriber(pubsub.feedOf(session.store.client), session.link);
      const reply = add(kind, topics, subscriber);
      session.subscriber = subscriber;
      await waitForFeed(subscriber.feed, session);
      subscriber.confirm();
      return answer(reply);
    } catch (error) {
      session.unsubscribeAll();
      throw failed(error, session);
    }
  };
}

function add(kind: Kind, topics: readonly Topic[], subscriber: Subscriber): Reply {
  subscriber.feed.checkRoomFor(topics);
  const pushes = topics.map((topic) => {
    subscriber.add(topic);
    return [`${commandPrefixes[kind]}subscribe`, nameOfTopic(topic), subscriber.countOf(kind)];
  });
  return { pushes };
}

/** Waits through an outage, for as long as a feed may be silent. */
async function waitForFeed(feed: Feed, { shared }: Session): Promise<void> {
  if (!(await isDoneWithin(shared.ports.timers, feedSilenceMsMax, feed.confirmed())))
    throw new KvError('timeout', 'the subscription could not be registered in time');
}

/**
 * Returns the error for the client. In place of TRYAGAIN it closes the connection without a reply. Clients subscribe again after a lost
 * connection, but after an error they would stay without messages for ever.
 */
function failed(error: unknown, { link, shared }: Session): unknown {
  if (isKvError(error) && isPassing(error)) link.destroy();
  return shared.pubsub.explained(error);
}

export function unsubscribeFrom(kind: Kind): (words: Words, session: Session) => Plan {
  return (words, session) => {
    const { subscriber } = session;
    const named = words.slice(1).map((word) => topicOf(kind, word));
    const topics = named.length > 0 ? named : (subscriber?.topicsOf(kind) ?? []);
    const confirmation = (name: string | null): Reply[] => [
      `${commandPrefixes[kind]}unsubscribe`,
      name,
      subscriber?.countOf(kind) ?? 0,
    ];
    const pushes = topics.map((topic) => {
      subscriber?.remove(topic);
      return confirmation(nameOfTopic(topic));
    });
    const reply = { pushes: pushes.length > 0 ? pushes : [confirmation(null)] };
    if (subscriber?.isEmpty === true) session.unsubscribeAll();
    return answerLater(sizeOf(reply), (turn) => uncounted(subscriber, session, turn).then(() => reply));
  };
}

/** Gives the connection the state of a new one. */
export function reset(_: Words, session: Session): Alone {
  return async (turn) => {
    const { subscriber } = session;
    session.reset();
    await uncounted(subscriber, session, turn);
    return answer({ status: 'RESET' });
  };
}

/** Waits until other gateways no longer count the removed subscriptions, if that is possible in time. Unsubscribing never fails. */
async function uncounted(subscriber: Subscriber | undefined, session: Session, turn: Turn): Promise<void> {
  if (subscriber === undefined) return;
  const stored = subscriber.feed.confirmed().catch(() => undefined);
  await isDoneWithin(session.shared.ports.timers, session.timeoutMsOf(turn), stored);
}
