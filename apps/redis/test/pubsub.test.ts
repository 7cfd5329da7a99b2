import { expect, test } from '@jest/globals';

import { startGateway } from '../src/index.js';
import {
  batchBytesMax,
  channelBytesMax,
  countLagMsMax,
  feedLingerMs,
  messageBytesMax,
} from '../src/limits.js';
import { hiddenPrefix, isBatch, isHidden, messagesUntil, subscribed } from './pubsub-stage.js';
import { codeOf, createStage, holdBack, until } from './stage.js';

const stage = createStage();
const twoScenes = () => Promise.all([stage.scene(), stage.scene()]);

test.each([
  [2, '*'],
  [3, '>'],
])(
  'binary messages reach channels, patterns and shard channels at another gateway, in RESP%d',
  async (protocol, mark) => {
    const [here, there] = await twoScenes();
    const [publisher, subscriber] = await Promise.all([here.connect(), there.connect()]);
    await subscriber.send('HELLO', protocol);

    expect(await subscriber.pipeline('SUBSCRIBE \xff\0', 'PSUBSCRIBE \xff*', 'SSUBSCRIBE \xff\0')).toEqual([
      `${mark}3 $9 subscribe $2 \xff\0 :1`,
      `${mark}3 $10 psubscribe $2 \xff* :2`,
      `${mark}3 $10 ssubscribe $2 \xff\0 :1`,
    ]);
    expect(await publisher.pipeline('PUBLISH other x', 'PUBLISH \xff\0 \xfe', 'SPUBLISH \xff\0 s')).toEqual([
      ':0',
      ':2',
      ':1',
    ]);
    expect(await Promise.all([subscriber.reply(), subscriber.reply(), subscriber.reply()])).toEqual([
      `${mark}3 $7 message $2 \xff\0 $1 \xfe`,
      `${mark}4 $8 pmessage $2 \xff* $2 \xff\0 $1 \xfe`,
      `${mark}3 $8 smessage $2 \xff\0 $1 s`,
    ]);
  },
);

test('the first subscriber of a gateway gets no backlog, and then the messages of each connection in order', async () => {
  const [here, there] = await twoScenes();
  const publisher = await here.connect();
  await publisher.send('PUBLISH', 'news', 'old');
  const subscriber = await subscribed(there);
  const texts = Array.from({ length: 3_000 }, (_, index) => String(index));

  await publisher.pipeline(...texts.map((text) => ['PUBLISH', 'news', text]));

  expect(await messagesUntil(subscriber, texts.at(-1)!)).toEqual(texts);
  expect(here.calls.filter(isBatch).length).toBeLessThan(100);
});

test('subscriptions that were read before a PUBLISH get its message after their confirmations', async () => {
  const scene = await stage.scene();
  const [subscriber, publisher] = await Promise.all([scene.connect(), scene.connect()]);
  const { release } = holdBack(scene, ({ key }) => key.includes('/index/'));
  scene.hears = ({ type }) => type !== 'synced';
  const replies = subscriber.pipeline('SUBSCRIBE a', 'PING', 'UNSUBSCRIBE a', 'SUBSCRIBE b', 'PSUBSCRIBE n*');

  await until(async () => (await publisher.send('INFO', 'stats')).includes('pubsub_patterns:1'));
  expect(await publisher.send('PUBLISH', 'news', 'early')).toBe(':1');
  scene.hears = () => true;
  release();

  expect((await replies).map((reply) => reply.split(' ')[2])).toEqual([
    'subscribe',
    'pong',
    'unsubscribe',
    'subscribe',
    'psubscribe',
  ]);
  expect(await messagesUntil(subscriber, 'early')).toEqual(['early']);
});

test("INFO counts this gateway's channels and patterns once for all users, and PUBSUB HELP names each subcommand", async () => {
  const scene = await stage.scene();
  const [ada, grace, asker] = await Promise.all([scene.connect(), scene.connect(), scene.connect()]);
  const counts = async () => (await asker.send('INFO', 'stats')).match(/pubsub\w+:\d+/g)!.join(' ');
  await ada.pipeline('AUTH ada', 'SUBSCRIBE news', 'SUBSCRIBE sport', 'SSUBSCRIBE news');
  await grace.pipeline('AUTH grace', 'SUBSCRIBE news', 'PSUBSCRIBE n*');

  expect(await counts()).toBe('pubsub_channels:2 pubsub_patterns:1 pubsubshard_channels:1');
  await ada.send('RESET');
  expect(await counts()).toBe('pubsub_channels:1 pubsub_patterns:1 pubsubshard_channels:0');
  expect(await asker.send('PUBSUB', 'HELP')).toMatch(
    /CHANNELS .*NUMSUB .*NUMPAT .*SHARDCHANNELS .*SHARDNUMSUB /,
  );
});

test('a message keeps its place when its connection changes the user', async () => {
  const scene = await stage.scene();
  const subscriber = await subscribed(scene);

  await (await scene.connect()).pipeline('AUTH ada', 'PUBLISH news 1', 'AUTH grace', 'PUBLISH news 2');

  expect(await messagesUntil(subscriber, '2')).toEqual(['1', '2']);
  expect(scene.calls.filter(isBatch).map(({ token }) => token)).toEqual(['ada', 'grace']);
});

test('a message waits for the earlier writes of its pipeline, and other connections go on', async () => {
  const scene = await stage.scene();
  const [subscriber, slow, quick] = await Promise.all([subscribed(scene), scene.connect(), scene.connect()]);
  await slow.send('PUBLISH', 'news', 'first');
  const { reached, release } = holdBack(scene, ({ key }) => key === 'price');

  const replies = slow.pipeline('SET price 3', 'PUBLISH news changed');
  await reached;
  await quick.send('PUBLISH', 'news', 'other');
  release();

  expect(await replies).toEqual(['+OK', ':1']);
  expect(await messagesUntil(subscriber, 'changed')).toEqual(['first', 'other', 'changed']);
});

test('a transaction and a script publish once and after their writes, although a conflict makes them run again', async () => {
  const scene = await stage.scene();
  const [subscriber, client] = await Promise.all([subscribed(scene), scene.connect()]);
  const script = "local n = redis.call('incr', KEYS[1]) return redis.call('publish', 'news', n)";
  const storedAtBatch: unknown[] = [];
  let conflicts = 0;
  scene.intercept = async (call, proceed) => {
    if (isBatch(call)) storedAtBatch.push(await stage.kv().get('n'));
    else if (call.method === 'put' && call.key === 'n' && conflicts++ % 2 === 0)
      await stage.kv().increment('n', 10);
    return proceed();
  };

  expect(await client.send('EVAL', script, 1, 'n')).toBe(':1');
  const replies = await client.pipeline(
    'MULTI',
    'PUBLISH news before',
    ['EVAL', script, 1, 'n'],
    'PUBLISH news after',
    'EXEC',
  );

  expect(replies.at(-1)).toBe('*3 :1 :1 :1');
  expect(await messagesUntil(subscriber, 'after')).toEqual(['11', 'before', '22', 'after']);
  expect(storedAtBatch).toEqual(['11', '22']);
});

test('a transaction or a script that writes nothing publishes nothing, but a script with an ordinary error does', async () => {
  const scene = await stage.scene();
  const [subscriber, client] = await Promise.all([subscribed(scene), scene.connect()]);
  const script = (text: string, rest: string) => [
    'EVAL',
    `redis.call('publish', 'news', '${text}') ${rest}`,
    0,
  ];

  await client.pipeline('MULTI', 'PUBLISH news discarded', 'DISCARD');
  await client.pipeline('WATCH k', 'SET k 1', 'MULTI', 'PUBLISH news watched', 'EXEC');
  await client.pipeline('MULTI', 'PUBLISH news refused', ['SET', 'k'.repeat(2_000), 1], 'EXEC');
  await client.pipeline(
    script('refused', "redis.call('xadd', 'k')"),
    script('failed', "error('x')"),
    'PUBLISH news end',
  );

  expect(await messagesUntil(subscriber, 'end')).toEqual(['failed', 'end']);
});

test('PUBSUB counts the answered subscriptions of all gateways at once, and PUBLISH within two seconds', async () => {
  const [here, there] = await twoScenes();
  const asker = await here.connect();
  await asker.send('PUBLISH', 'news', 'x');
  const [near, far, other] = await Promise.all([
    subscribed(here),
    subscribed(there),
    subscribed(there, 'sport'),
  ]);
  await Promise.all([near, far].map((client) => client.pipeline('PSUBSCRIBE n*', 'SSUBSCRIBE news')));

  here.skippedMs += countLagMsMax + 1;
  expect(await asker.send('SPUBLISH', 'news', 'x')).toBe(':2');
  expect(
    await asker.pipeline(
      'PUBSUB NUMSUB news sport',
      'PUBSUB NUMPAT',
      'PUBSUB CHANNELS s*',
      'PUBSUB SHARDCHANNELS',
    ),
  ).toEqual(['*4 $4 news :2 $5 sport :1', ':1', '*1 $5 sport', '*1 $4 news']);
  await other.send('UNSUBSCRIBE');
  expect(await asker.send('PUBSUB', 'NUMSUB', 'sport')).toBe('*2 $5 sport :0');
  far.socket.destroy();
  await until(async () => (await asker.send('PUBSUB', 'NUMSUB', 'news')) === '*2 $4 news :1');
  await subscribed(there);
  await there.gateway.stop();
  expect(await asker.send('PUBSUB', 'NUMSUB', 'news')).toBe('*2 $4 news :1');
});

test('a subscribed RESP2 connection takes only a few commands, and RESET makes it a new one', async () => {
  const scene = await stage.scene({ token: 'own' });
  const client = await scene.connect();
  await client.pipeline('AUTH ada', 'SELECT 1', 'CLIENT SETNAME me', 'SUBSCRIBE news');

  expect(
    await client.pipeline('GET k', 'PING', 'RESET', 'CLIENT GETNAME', 'PUBSUB NUMSUB news', 'GET k'),
  ).toEqual([
    expect.stringContaining("-ERR Can't execute 'get'"),
    '*2 $4 pong $0 ',
    '+RESET',
    '$-1',
    '*2 $4 news :0',
    '$-1',
  ]);
  expect(scene.calls.at(-1)).toMatchObject({ key: 'k', token: 'own' });
  expect((await client.pipeline('HELLO 3', 'MULTI', 'RESET', 'GET k')).at(-1)).toBe('$-1');
});

test('a subscribed RESP3 connection takes other commands, and may repeat its token but not change it', async () => {
  const client = await (await stage.scene()).connect();
  await client.pipeline('HELLO 3 AUTH default ada', 'SUBSCRIBE news');

  const replies = await client.pipeline(
    'GET k',
    'AUTH ada',
    'AUTH grace',
    'MULTI',
    'SUBSCRIBE x',
    'PUBSUB NUMPAT',
  );

  expect(replies.map(codeOf)).toEqual(['_', '+OK', '-REFUSED', '+OK', '-REFUSED', '-REFUSED']);
});

test('gateways with another key prefix hear and count nothing', async () => {
  const scenes = await Promise.all(
    [undefined, 'a', 'a/batch/', 'a%2Fbatch%2F'].map((keyPrefix) => stage.scene({ keyPrefix })),
  );
  const subscribers = await Promise.all(scenes.map((scene) => subscribed(scene)));
  const publishers = await Promise.all(scenes.map((scene) => scene.connect()));

  for (const [index, client] of publishers.entries())
    expect(await client.send('PUBLISH', 'news', index)).toBe(':1');
  for (const client of publishers) await client.send('PUBLISH', 'news', 'end');

  for (const [index, client] of subscribers.entries())
    expect(await messagesUntil(client, 'end')).toEqual([String(index), 'end']);
});

test('no command reaches the keys of pub/sub, not even those of gateways with a key prefix', async () => {
  const [scene, other] = await Promise.all([
    stage.scene({ allowNonAtomic: true }),
    stage.scene({ keyPrefix: 'redis:' }),
  ]);
  for (const each of [scene, other]) {
    await subscribed(each);
    await (await each.connect()).send('PUBLISH', 'news', 'x');
  }
  const hiddenKeys = async () => {
    const keys = [];
    for await (const key of stage.kv().keys({ prefix: hiddenPrefix })) keys.push(key);
    return keys;
  };
  const hidden = await hiddenKeys();
  const client = await scene.connect();
  await client.pipeline('SET A 1', 'SET z 1');

  expect(await client.pipeline('KEYS *', 'KEYS __*', 'SCAN 0 TYPE list', 'DBSIZE', 'INFO keyspace')).toEqual([
    '*2 $1 A $1 z',
    '*0',
    '*2 $1 0 *0',
    ':2',
    expect.stringContaining('db0:keys=2,'),
  ]);
  const replies = await client.pipeline(
    ['DEL', hidden[0]!],
    ['EVAL', "return redis.call('get', ARGV[1])", 0, hidden[0]!],
    'FLUSHALL',
    'DBSIZE',
  );
  expect(replies.map(codeOf)).toEqual(['-REFUSED', '-REFUSED', '+OK', ':0']);
  expect([hidden.length, await hiddenKeys()]).toEqual([6, hidden]);
  await expect(startGateway({ endpoints: 'a:1', keyPrefix: hiddenPrefix })).rejects.toThrow(
    'reserved for pub/sub',
  );
});

test('a gateway without subscribers or publishers makes no call for pub/sub', async () => {
  const scene = await stage.scene();
  await (await scene.connect()).pipeline('SET k 1', ['EVAL', 'return 1', 0]);
  expect([scene.watches, scene.calls.filter(isHidden)]).toEqual([0, []]);

  await (await subscribed(scene)).send('UNSUBSCRIBE');
  scene.skippedMs += feedLingerMs + 1;

  await until(() => scene.watches === 0);
  await until(
    async () => (await stage.kv().keys({ prefix: hiddenPrefix })[Symbol.asyncIterator]().next()).done,
  );
});

test('the largest message arrives on the longest channel, and anything larger is refused', async () => {
  const scene = await stage.scene();
  const channel = 'c'.repeat(channelBytesMax);
  const message = 'message'.repeat(messageBytesMax / 4).slice(0, messageBytesMax);
  const [subscriber, client] = await Promise.all([subscribed(scene, channel), scene.connect()]);
  const flood = "for i = 1, 18 do redis.call('publish', 'news', ARGV[1]) end";

  const replies = await client.pipeline(
    ['PUBLISH', channel, `${message}m`],
    ['PUBLISH', `${channel}c`, 'm'],
    ['SUBSCRIBE', `${channel}c`],
    ['EVAL', flood, 0, message.slice(0, batchBytesMax)],
    ['PUBLISH', channel, message.slice(0, batchBytesMax)],
    ['PUBLISH', channel, message],
  );

  expect(replies.map(codeOf)).toEqual(['-REFUSED', '-REFUSED', '-REFUSED', '-REFUSED', ':1', ':1']);
  for (const text of [message.slice(0, batchBytesMax), message])
    expect((await subscriber.reply()).endsWith(` ${text}`)).toBe(true);
});
