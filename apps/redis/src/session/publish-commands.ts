/** PUBLISH, SPUBLISH and PUBSUB, and the sending of the messages of transactions and scripts. */
import { keywordOf, type Words } from '../commands/arguments.js';
import { checkArity } from '../commands/key-commands.js';
import { globOf } from '../commands/scan-options.js';
import { answer, answerLater, type Epilogue, nameOf, type Plan } from '../commands/step.js';
import {
  type Kind,
  kindOf,
  kinds,
  type Message,
  nameOfTopic,
  type Page,
  type Topic,
  topicOf,
} from '../commands/topics.js';
import type { Turn } from '../commands/turn.js';
import { messageBytesMax, wordOverheadBytes } from '../limits.js';
import { isDoneWithin } from '../pubsub/waiting.js';
import { CommandError, quoted, refusal } from '../resp/errors.js';
import { bulk, type Reply } from '../resp/reply.js';
import { partlyApplied } from '../store/failures.js';
import type { TurnBudget } from '../turn-budget.js';
import type { Preparation } from './command.js';
import { unknownSubcommand } from './left-out.js';
import type { Session } from './session.js';

/** The right is checked before a message is queued, so that a transaction fails before it writes. */
export function preparePublish(_: Words, session: Session): Preparation | undefined {
  const { pubsub } = session.shared;
  const prepare = preparePublishing(session);
  return (
    prepare && ((turn) => prepare(turn).then(() => pubsub.checkPublishing(session.store.client, 'NOPERM')))
  );
}

/** Does what `preparePublish` does, but lets a user without the right go on, because a script may never reach its PUBLISH. */
export function preparePublishing(session: Session): Preparation | undefined {
  const prepare = session.shared.pubsub.preparePublishing(session.store.client);
  if (prepare === undefined) return undefined;
  return async (turn) => {
    await session.admit(turn);
    await prepare(() => session.timeoutMsOf(turn));
  };
}

export function publish(words: Words, session: Session): Plan {
  const { message, receivers } = messageOf(words, session);
  return publishing({ ...answer(receivers), publishes: true }, () => [message], session);
}

/** Validates a PUBLISH or an SPUBLISH, and returns its message and its reply. It sends nothing. @throws CommandError */
export function messageOf(words: Words, { shared, store }: Session): { message: Message; receivers: number } {
  const topic = topicOf(keywordOf(words[0]) === 'spublish' ? kinds.shard : kinds.channel, words[1]!);
  if (words[2]!.length > messageBytesMax)
    throw refusal(`a message may have ${messageBytesMax} bytes, and this one has ${words[2]!.length}`);
  shared.pubsub.checkPublishing(store.client, 'REFUSED');
  const receivers = shared.pubsub.receiversOf(store.client, topic);
  return { message: { topic, payload: nameOf(words[2]) }, receivers };
}

export function weightOfMessage({ topic, payload }: Message): number {
  return topic.length + payload.length + wordOverheadBytes;
}

/** Returns a plan that sends its messages after its steps have ended, and is answered when the cluster has acknowledged them. */
export function publishing(
  plan: Plan,
  messagesOf: Plan['messagesOf'] & {},
  { shared, store }: Session,
): Plan {
  const epilogueOf = (reply: Reply): Epilogue | undefined => {
    const messages = messagesOf(reply);
    if (messages.length === 0) return undefined;
    return {
      bytes: messages.reduce((sum, message) => sum + weightOfMessage(message), 0),
      async run(turn) {
        const failure = await shared.pubsub.publish(store.client, messages, turn);
        if (failure === undefined) return reply;
        return plan.steps.every(({ hint }) => hint.kind === 'reads') ? failure : partlyApplied(failure);
      },
    };
  };
  return { ...plan, messagesOf, epilogueOf };
}

const help = [
  'PUBSUB <subcommand> reports the subscriptions at all gateways:',
  'CHANNELS [<pattern>]            lists the channels that have a subscriber.',
  'NUMSUB [<channel> ...]          counts the subscribers of each channel, without those of patterns.',
  'NUMPAT                          counts the patterns that have a subscriber.',
  'SHARDCHANNELS [<pattern>]       lists the shard channels that have a subscriber.',
  'SHARDNUMSUB [<channel> ...]     counts the subscribers of each shard channel.',
  'HELP                            shows this text.',
];

export function pubsub(words: Words, session: Session): Plan {
  const { shared, store } = session;
  if (keywordOf(words[1]) === 'help') {
    checkArity('pubsub|help', 2, words);
    return answer(help.map((status) => ({ status })));
  }
  const query = queryOf(words, shared.budget);
  const run = async (turn: Turn): Promise<Reply> => {
    const reading = shared.pubsub.readCounts(store.client);
    if (!(await isDoneWithin(shared.ports.timers, session.timeoutMsOf(turn), reading)))
      throw new CommandError('TRYAGAIN the cluster has not listed the subscriptions in time');
    return query(shared.pubsub.pagesOf(store.client));
  };
  return answerLater(0, (turn) => session.retrying(turn, run));
}

function queryOf(words: Words, budget: TurnBudget): (pages: readonly Page[]) => Reply {
  const subcommand = keywordOf(words[1]);
  const kind = subcommand.startsWith('shard') ? kinds.shard : kinds.channel;
  switch (subcommand) {
    case 'numsub':
    case 'shardnumsub': {
      const topics = words.slice(2).map((word) => topicOf(kind, word));
      return (pages) =>
        topics.flatMap((topic) => {
          budget.check();
          return [nameOfTopic(topic), pages.reduce((sum, { counts }) => sum + (counts.get(topic) ?? 0), 0)];
        });
    }
    case 'numpat':
      checkArity('pubsub|numpat', 2, words);
      return (pages) => topicsIn(pages, kinds.pattern).length;
    case 'channels':
    case 'shardchannels': {
      if (words.length > 3)
        throw new CommandError(
          `ERR unknown subcommand or wrong number of arguments for '${quoted(words[1]!)}'. Try PUBSUB HELP.`,
        );
      const glob = words[2] && globOf(words[2]);
      return (pages) =>
        topicsIn(pages, kind)
          .map(nameOfTopic)
          .filter((name) => glob?.matches(bulk(name), budget) ?? true);
    }
    default:
      throw unknownSubcommand(words);
  }
}

function topicsIn(pages: readonly Page[], kind: Kind): Topic[] {
  return [
    ...new Set(pages.flatMap(({ counts }) => [...counts.keys()].filter((topic) => kindOf(topic) === kind))),
  ];
}
