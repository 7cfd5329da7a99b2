/**
 * The commands that change a connection's subscriptions. A change takes effect when its command begins, and messages queue behind the
 * command's reply. So a channel's messages come between its two confirmations, and pipelined commands share a write of the registration.
 */
import type { Words } from '../commands/arguments.js';
import { answer, answerLater, type Plan } from '../commands/step.js';
import { type Kind, kinds, nameOfTopic, topicOf } from '../commands/topics.js';
import type { Turn } from '../commands/turn.js';
import { Subscriber } from '../pubsub/subscriber.js';
import { type Reply, sizeOf } from '../resp/reply.js';
import { isTryAgain } from '../store/retries.js';
import type { Alone } from './command.js';
import type { Session } from './session.js';

const commandPrefixes = { [kinds.channel]: '', [kinds.pattern]: 'p', [kinds.shard]: 's' } as const;

export function subscribeTo(kind: Kind): (words: Words, session: Session) => Plan {
  return (words, session) => {
    const { pubsub } = session.shared;
    const topics = words.slice(1).map((word) => topicOf(kind, word));
    pubsub.checkEviction();
    const subscriber =
      session.subscriber ?? new Subscriber(pubsub.feedOf(session.store.client), session.link);
    subscriber.feed.checkRoomFor(topics);
    session.subscriber = subscriber;
    const pushes = topics.map((topic) => {
      subscriber.add(topic);
      return [`${commandPrefixes[kind]}subscribe`, nameOfTopic(topic), subscriber.countOf(kind)];
    });
    const reply = { pushes };
    return answerLater(sizeOf(reply), (turn) => confirm(subscriber, session, turn).then(() => reply));
  };
}

/**
 * Waits through an outage of any length. If the wait is cut short, as by a stop of the gateway, the subscription is confirmed and its
 * connection is closed. Clients then subscribe again, which they would do neither after an error nor without a reply.
 *
 * @throws CommandError, KvError if the cluster refuses the subscription
 */
async function confirm(subscriber: Subscriber, session: Session, turn: Turn): Promise<void> {
  const { link, shared, store } = session;
  try {
    await subscriber.feed.confirmed(turn);
    if (subscriber.isPending)
      await shared.pubsub.checkEvictionAnew(store.client, () => session.timeoutMsOf(turn));
    subscriber.confirm();
    // An earlier command may have been refused, which has ended this subscription too.
    await subscriber.outcome;
  } catch (error) {
    // Once a subscriber listens, later commands and messages count on each subscription, so one cannot be taken back alone.
    if (isTryAgain(error) || subscriber.isListening) link.drain();
    else if (session.subscriber === subscriber) session.unsubscribeAll();
    subscriber.refuse(error);
    if (!isTryAgain(error)) throw shared.pubsub.explained(error);
  }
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
    return answerLater(sizeOf(reply), async (turn) => {
      await uncounted(subscriber, turn);
      // If the first subscription is refused, none is left.
      await subscriber?.outcome.catch(() => reply.pushes.forEach((push) => (push[2] = 0)));
      return reply;
    });
  };
}

/** Gives the connection the state of a new one. */
export function reset(_: Words, session: Session): Alone {
  return async (turn) => {
    const { subscriber } = session;
    session.reset();
    await uncounted(subscriber, turn);
    return answer({ status: 'RESET' });
  };
}

/** Waits until other gateways no longer count the removed subscriptions, if that is possible in time. Unsubscribing never fails. */
async function uncounted(subscriber: Subscriber | undefined, turn: Turn): Promise<void> {
  await subscriber?.feed.confirmed(turn).catch(() => undefined);
}
