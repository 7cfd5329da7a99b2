import type { SeededRandom } from '@kv/testing';

import { encode, type RawClient } from './raw-client.js';

interface Step {
  readonly by: 'subscriber' | 'publisher';
  readonly words: readonly string[];
}

const channels = ['a', 'b', 'ab', '', 'c\0\xff\r\n'];

/** No channel matches two of these, because Redis sends the messages of several patterns in any order. */
const patterns = ['a*', '[b]', 'c?\xff*'];

export function randomPubsubCommand(random: SeededRandom, protocol: number): Step {
  const some = (names: string[]) => Array.from({ length: random.below(3) }, () => random.pick(names));
  const [channel, message] = [random.pick(channels), random.pick(['hello', '', '\0\xfe\r\n'])];
  const bySubscriber = [
    ['SUBSCRIBE', ...some(channels)],
    ['PSUBSCRIBE', ...some(patterns)],
    ['SSUBSCRIBE', channel],
    ['UNSUBSCRIBE', channel, ...some(channels)],
    ['PUNSUBSCRIBE', random.pick(patterns)],
    ['SUNSUBSCRIBE', channel],
    random.pick([['PING'], ['PING', 'hi'], ['PING', 'a', 'b'], ['GET', 'key'], ['RESET', 'now']]),
    random.pick([['RESET'], ['HELLO', 'x'], ['ECHO', 'hi'], ['GET']]),
  ];
  const byPublisher = [
    ['PUBLISH', channel, message],
    ['PUBLISH', channel, message],
    ['SPUBLISH', channel, message],
    ['EVAL', "return redis.call('publish', ARGV[1], ARGV[2])", '0', channel, message],
    ['PUBSUB', random.pick(['NUMSUB', 'SHARDNUMSUB']), ...some(channels)],
    ['PUBSUB', random.pick(['CHANNELS', 'SHARDCHANNELS']), random.pick(['a', '?b', 'c*'])],
    random.pick([
      ['PUBSUB', 'NUMPAT'],
      ['PUBSUB', 'NUMPAT', 'x'],
      ['PUBSUB', 'CHANNELS', 'a', 'b'],
      ['PUBLISH', 'a'],
    ]),
    [random.pick(['UNSUBSCRIBE', 'PUNSUBSCRIBE', 'SUNSUBSCRIBE'])],
  ];
  if (random.below(2) === 0) return { by: 'publisher', words: random.pick(byPublisher) };
  const words = random.pick(bySubscriber);
  // RESET would end RESP3 for the rest of the run.
  return { by: 'subscriber', words: protocol === 3 && words[0] === 'RESET' ? ['PING'] : words };
}

/** Runs the steps one at a time, and returns all replies and messages. */
export async function transcriptOf(
  steps: readonly Step[],
  protocol: number,
  connect: () => Promise<RawClient>,
): Promise<string[]> {
  const clients = { subscriber: await connect(), publisher: await connect(), observer: await connect() };
  await Promise.all(Object.values(clients).map((client) => client.send('HELLO', protocol)));
  await clients.observer.send('SUBSCRIBE', 'sync');
  const transcript: string[] = [];
  for (const { by, words } of steps) {
    clients[by].socket.write(encode(words));
    const reply = await clients[by].reply();
    transcript.push(reply);
    const confirmations = words[0]!.endsWith('SUBSCRIBE') ? words.length - 1 : 1;
    for (let count = 1; count < confirmations; count += 1) transcript.push(await clients[by].reply());
    if (!/PUBLISH|EVAL/.test(words[0]!)) continue;
    // A message that is still on its way could reach a later subscription.
    await Promise.all([clients.publisher.send('PUBLISH', 'sync', ''), clients.observer.reply()]);
    const receivers = Number(reply.slice(1));
    for (let count = 0; count < receivers; count += 1) transcript.push(await clients.subscriber.reply());
  }
  return transcript;
}
