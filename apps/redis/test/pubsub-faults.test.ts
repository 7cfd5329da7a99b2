import { describe, expect, test } from '@jest/globals';
import { KvError } from '@kv/client';

import {
  answerWithinMs,
  batchArrivalMs,
  batchBytesMax,
  batchTtlMs,
  channelBytesMax,
  feedSilenceMsMax,
  heartbeatMs,
  indexTtlMs,
  pageBytesMax,
  publishBurstBytes,
  publishWaitMs,
  subscribedBytesMax,
  subscriberBytesMax,
  unexpiredBytesMax,
  wordOverheadBytes,
} from '../src/limits.js';
import { hiddenPrefix, isBatch, isHidden, messagesUntil, subscribed } from './pubsub-stage.js';
import { encode, type RawClient } from './raw-client.js';
import { codeOf, createStage, errorOfExec, holdBack, refuse, type Scene, until } from './stage.js';

const largest = 'm'.repeat(batchBytesMax);

describe('on a cluster without eviction', () => {
  const stage = createStage();
  const twoScenes = () => Promise.all([stage.scene(), stage.scene()]);

  /** Resolves when the gateway's watch has reported this many further marks. */
  async function marks(scene: Scene, count: number): Promise<void> {
    const { hears } = scene;
    scene.hears = (event) => {
      if (event.type === 'synced') count -= 1;
      return hears?.(event) ?? true;
    };
    await until(() => count <= 0);
  }

  /** Sends a message that may not wait, and returns the code of its reply. */
  async function publishInMulti(client: RawClient, text: string): Promise<string> {
    return codeOf(errorOfExec((await client.pipeline('MULTI', `PUBLISH news ${text}`, 'EXEC')).at(-1)));
  }

  test('a message that got an error arrives at most once, and blocks no later one', async () => {
    const scene = await stage.scene();
    const [subscriber, client] = await Promise.all([subscribed(scene), scene.connect()]);
    let storeLate!: () => Promise<unknown>;
    const unknown = () => Promise.reject(new KvError('timeout', 'the cause', { outcome: 'unknown' }));
    const fates = [
      (store: typeof storeLate) => store().then(store).then(unknown),
      (store: typeof storeLate) => ((storeLate = store), unknown()),
      () => Promise.reject(new KvError('memory-full', 'the cause', { outcome: 'not-applied' })),
    ];
    scene.intercept = (call, proceed) =>
      isBatch(call) && fates.length > 0 ? fates.shift()!(proceed) : proceed();

    expect(await publishInMulti(client, 'stored')).toBe('-UNKNOWN');
    expect(await messagesUntil(subscriber, 'stored')).toEqual(['stored']);
    expect(await publishInMulti(client, 'late')).toBe('-UNKNOWN');
    expect(codeOf(await client.send('PUBLISH', 'news', 'refused'))).toBe('-OOM');
    expect(await client.send('PUBLISH', 'news', 'next')).toBe(':1');
    expect(await messagesUntil(subscriber, 'next')).toEqual(['next']);
    await storeLate();
    await marks(scene, 2);
    await client.send('PUBLISH', 'news', 'end');

    expect(await messagesUntil(subscriber, 'end')).toEqual(['end']);
  });

  test('a message in MULTI that has waited too long for an earlier batch gets TRYAGAIN, and is never sent', async () => {
    const scene = await stage.scene();
    const [subscriber, first, second] = await Promise.all([
      subscribed(scene),
      scene.connect(),
      scene.connect(),
    ]);
    const { reached, release } = holdBack(scene, isBatch);
    const inFlight = first.send('PUBLISH', 'news', 'slow');
    await reached;
    const waiting = second.pipeline('SET k 1', 'MULTI', 'PUBLISH news waiting', 'EXEC');
    await until(() => stage.kv().has('k'));
    await marks(scene, 1);

    scene.skippedMs += answerWithinMs;

    expect(codeOf(errorOfExec((await waiting).at(-1)))).toBe('-TRYAGAIN');
    release();
    expect(await inFlight).toBe(':1');
    await first.send('PUBLISH', 'news', 'end');
    expect(await messagesUntil(subscriber, 'end')).toEqual(['slow', 'end']);
  });

  test('a transaction whose writes are stored and whose message fails ends UNKNOWN', async () => {
    const scene = await stage.scene();
    const client = await scene.connect();
    refuse(scene, isBatch, 'unavailable', 'not-applied');

    const withWrite = await client.pipeline('MULTI', 'SET k 1', 'PUBLISH news x', 'EXEC');
    const without = await client.pipeline('MULTI', 'GET k', 'PUBLISH news x', 'EXEC');

    expect([withWrite, without].map((replies) => codeOf(errorOfExec(replies.at(-1))))).toEqual([
      '-UNKNOWN',
      '-TRYAGAIN',
    ]);
  });

  test('a transaction whose writes have used up its time ends UNKNOWN, and shortens the time-out of no batch', async () => {
    const scene = await stage.scene();
    const client = await scene.connect();
    scene.intercept = (call, proceed) =>
      proceed().finally(() => (scene.skippedMs += call.key === 'k' ? answerWithinMs : 0));

    const replies = await client.pipeline('MULTI', 'SET k 1', 'PUBLISH news x', 'EXEC');

    expect([codeOf(errorOfExec(replies.at(-1))), scene.calls.filter(isBatch)]).toEqual(['-UNKNOWN', []]);
  });

  test('a batch that is stored too late for subscribers, as after a freeze, is written again', async () => {
    const scene = await stage.scene();
    const [subscriber, client] = await Promise.all([subscribed(scene), scene.connect()]);
    const { reached, release } = holdBack(scene, isBatch);
    const reply = client.send('PUBLISH', 'news', 'late');
    await reached;

    await stage.advanceTime(batchArrivalMs + 1);
    await marks(scene, 2);
    release();

    expect(await reply).toBe(':1');
    await client.send('PUBLISH', 'news', 'end');
    expect(await messagesUntil(subscriber, 'end')).toEqual(['late', 'end']);
  });

  test('subscriptions beyond the limit of a user are refused, and the others stay', async () => {
    const scene = await stage.scene();
    const names = Array.from({ length: 1_000 }, (_, index) => String(index).padEnd(channelBytesMax, 'c'));
    const bytes = names.length * (1 + channelBytesMax + wordOverheadBytes);
    const subscriber = await subscribed(scene);
    for (let total = bytes; total <= subscribedBytesMax; total += bytes) {
      const client = await scene.connect();
      await Promise.all([client.send('SUBSCRIBE', ...names), ...names.slice(1).map(() => client.reply())]);
    }

    expect(await subscriber.pipeline(['SUBSCRIBE', ...names], 'SUBSCRIBE sport')).toEqual([
      expect.stringMatching(/^-REFUSED the subscriptions of one user/),
      '*3 $9 subscribe $5 sport :2',
    ]);
  });

  test('the messages of a transaction are sent although its client has gone', async () => {
    const scene = await stage.scene();
    const [subscriber, client, observer] = await Promise.all([
      subscribed(scene),
      scene.connect(),
      scene.connect(),
    ]);
    const { reached, release } = holdBack(scene, ({ key }) => key === 'k');
    void client.pipeline('MULTI', 'SET k 1', 'PUBLISH news changed', 'EXEC');
    await reached;

    client.socket.resetAndDestroy();
    await client.closed;
    await observer.pipeline('PING', 'GET other');
    release();

    expect(await messagesUntil(subscriber, 'changed')).toEqual(['changed']);
  });

  test('without the right to publish, a transaction and a script write nothing, and a later grant applies at once', async () => {
    const scene = await stage.scene();
    const client = await scene.connect();
    refuse(scene, isHidden, 'permission-denied', 'not-applied');
    const script = "redis.call('set', KEYS[1], 1) if ARGV[1] then redis.call('publish', 'news', 'x') end";

    const replies = await client.pipeline(
      'MULTI',
      'SET k 1',
      'PUBLISH news x',
      'EXEC',
      ['EVAL', script, 1, 'k', 'yes'],
      'GET k',
      ['EVAL', script, 1, 'k'],
      'SUBSCRIBE news',
      'GET k',
    );

    expect(replies.map(codeOf)).toEqual([
      '+OK',
      '+QUEUED',
      '-NOPERM',
      '-EXECABORT',
      '-REFUSED',
      '$-1',
      '$-1',
      '-NOPERM',
      '$1',
    ]);
    expect(replies[2]).toContain(`needs the permission write on the prefix "${hiddenPrefix}/"`);
    scene.intercept = (_, proceed) => proceed();
    expect(await client.send('PUBLISH', 'news', 'x')).toBe(':0');
  });

  test('subscribers are closed when the watch has had no mark for half the time to live, and can subscribe again', async () => {
    const scene = await stage.scene();
    const subscriber = await subscribed(scene);
    scene.hears = () => false;

    scene.skippedMs += feedSilenceMsMax + 1;

    expect(await subscriber.reply()).toBe('closed');
    expect(scene.warnings).toEqual([expect.stringContaining('has not confirmed the watch')]);
    scene.hears = () => true;
    await subscribed(scene);
  });

  test('subscribers are closed after a sleep of the gateway, during which its monotonic clock stood still', async () => {
    const subscriber = await subscribed(await stage.scene());

    await stage.advanceTime(batchTtlMs);

    expect(await subscriber.reply()).toBe('closed');
  });

  test('subscribers are closed, and get no later message, when a batch has vanished', async () => {
    const scene = await stage.scene();
    const [subscriber, client] = await Promise.all([subscribed(scene), scene.connect()]);
    const hasArrived = new Promise<void>((resolve) => {
      scene.hears = (event) => {
        const text = event.type === 'put' ? Buffer.from(event.value!).toString() : '';
        if (text.includes('later')) resolve();
        return !text.includes('vanished');
      };
    });
    await client.send('PUBLISH', 'news', 'vanished');
    await client.send('PUBLISH', 'news', 'later');
    await hasArrived;

    await stage.advanceTime(batchArrivalMs);

    expect(await subscriber.reply()).toBe('closed');
    expect(scene.warnings).toEqual([expect.stringContaining('was deleted')]);
  });

  test('a batch that may be stored is not written again once feeds may have forgotten it, as after a sleep', async () => {
    const scene = await stage.scene();
    const client = await scene.connect();
    scene.intercept = (call, proceed) => {
      if (!isBatch(call)) return proceed();
      scene.aheadMs = publishWaitMs + 1_000;
      return Promise.reject(new KvError('timeout', 'the cause', { outcome: 'unknown' }));
    };

    expect(codeOf(await client.send('PUBLISH', 'news', 'x'))).toBe('-UNKNOWN');
    expect(scene.calls.filter(isBatch)).toHaveLength(1);
  });

  test('with --max-wait-ms, PUBLISH waits while memory is full, and other writes do not', async () => {
    const scene = await stage.scene({ waitMsMax: 60_000 });
    const [subscriber, client, other] = await Promise.all([
      subscribed(scene),
      scene.connect(),
      scene.connect(),
    ]);
    refuse(scene, ({ method }) => method === 'put', 'memory-full', 'not-applied');
    const reply = client.send('PUBLISH', 'news', 'patient');
    await until(() => scene.calls.filter(isBatch).length > 1);

    expect(codeOf(await other.send('SET', 'k', 1))).toBe('-OOM');
    scene.intercept = (_, proceed) => proceed();

    expect([await reply, await messagesUntil(subscriber, 'patient')]).toEqual([':1', ['patient']]);
  });

  test('a message whose last part is refused does not arrive, and the next large one arrives whole', async () => {
    const scene = await stage.scene();
    const [subscriber, client] = await Promise.all([subscribed(scene), scene.connect()]);
    refuse(
      scene,
      (call) => isBatch(call) && scene.calls.filter(isBatch).length === 2,
      'memory-full',
      'not-applied',
    );

    expect(codeOf(await client.send('PUBLISH', 'news', `${largest}a`))).toBe('-OOM');
    expect(await client.send('PUBLISH', 'news', `b${largest}`)).toBe(':1');

    expect((await subscriber.reply()).endsWith(` b${largest}`)).toBe(true);
  });

  test('the large messages of two users do not mix their parts', async () => {
    const scene = await stage.scene();
    const subscriber = await subscribed(scene);
    const texts = ['a', 'b'].map((letter) => letter.repeat(3 * batchBytesMax));

    await Promise.all(
      texts.map(async (text) =>
        (await scene.connect()).pipeline(`AUTH ${text[0]}`, ['PUBLISH', 'news', text]),
      ),
    );

    const replies = [await subscriber.reply(), await subscriber.reply()].sort();
    expect(replies.map((reply, index) => reply.endsWith(` ${texts[index]}`))).toEqual([true, true]);
  });

  test('a refusal of the first SUBSCRIBE takes back its messages and the commands behind it', async () => {
    const scene = await stage.scene();
    const [bystander, client, publisher] = await Promise.all([
      subscribed(scene),
      scene.connect(),
      scene.connect(),
    ]);
    let refuseNow!: () => void;
    const refusal = new Promise<void>((resolve) => (refuseNow = resolve)).then(() => {
      throw new KvError('memory-full', 'the cause', { outcome: 'not-applied' });
    });
    scene.intercept = (call, proceed) => (call.key.includes('/index/') ? refusal : proceed());
    const replies = client.pipeline(
      'SUBSCRIBE news',
      'SUBSCRIBE sport',
      'UNSUBSCRIBE sport',
      'PING',
      'GET k',
    );
    await until(async () => (await publisher.send('PUBLISH', 'news', 'x')) === ':2');
    await publisher.send('PUBLISH', 'news', 'end');
    await messagesUntil(bystander, 'end');

    refuseNow();

    expect(await replies).toEqual([
      '-OOM the cause',
      '-OOM the cause',
      '*3 $11 unsubscribe $5 sport :0',
      '+PONG',
      '$-1',
    ]);
  });

  test('when memory is full, a first SUBSCRIBE gets OOM, and a further one also closes its connection', async () => {
    const scene = await stage.scene();
    const [old, fresh, bystander] = await Promise.all([
      subscribed(scene),
      scene.connect(),
      subscribed(scene),
    ]);
    refuse(scene, (call) => isHidden(call) && call.method === 'put', 'memory-full', 'not-applied');

    expect((await fresh.pipeline('SUBSCRIBE news', 'PING')).map(codeOf)).toEqual(['-OOM', '+PONG']);
    expect([codeOf(await old.send('SUBSCRIBE', 'sport')), await old.reply()]).toEqual(['-OOM', 'closed']);
    scene.intercept = (_, proceed) => proceed();
    expect(await fresh.send('PUBLISH', 'news', 'again')).toBe(':1');
    expect(await messagesUntil(bystander, 'again')).toEqual(['again']);
  });

  test('a subscriber that does not read is closed, and the others get every message', async () => {
    const scene = await stage.scene();
    const [slow, quick, client] = await Promise.all([subscribed(scene), subscribed(scene), scene.connect()]);
    slow.socket.pause();
    // The kernel's buffers take some megabytes more.
    const count = Math.ceil((1.5 * subscriberBytesMax) / batchBytesMax);

    for (let sent = 0; sent < count; sent += 1) {
      scene.skippedMs += 250;
      await client.send('PUBLISH', 'news', largest);
      expect((await quick.reply()).length).toBeGreaterThan(batchBytesMax);
    }

    slow.socket.resume();
    await slow.closed;
    expect(scene.warnings).toEqual([expect.stringContaining('closed a subscriber')]);
  });

  test('beyond the budget PUBLISH waits without a time-out, and the unexpired bytes stay within it', async () => {
    const scene = await stage.scene();
    const client = await scene.connect();
    const written: { atMs: number; bytes: number }[] = [];
    // The large batches are not stored, because only their sizes matter here.
    scene.intercept = (call, proceed) => {
      if (isBatch(call))
        written.push({
          atMs: scene.skippedMs,
          bytes: (call.words.splice(1, 1, Buffer.of())[0] as Buffer).length,
        });
      return proceed();
    };
    const burst = Math.ceil(publishBurstBytes / batchBytesMax);
    const command = encode(['PUBLISH', 'news', largest]);
    const replies = Array.from({ length: Math.ceil((1.1 * unexpiredBytesMax) / batchBytesMax) }, () => {
      client.socket.write(command);
      return client.reply();
    });

    await replies[burst - 1];
    while (written.length < replies.length) {
      const count = written.length;
      scene.skippedMs += 2_000;
      await until(() => written.length > count);
    }

    expect(new Set(await Promise.all(replies))).toEqual(new Set([':0']));
    const unexpired = written
      .filter(({ atMs }) => atMs <= batchTtlMs)
      .reduce((sum, { bytes }) => sum + bytes, 0);
    expect(unexpired).toBeLessThanOrEqual(unexpiredBytesMax);
  });

  test('idle channels cost no writes, a change rewrites one page, and a dead gateway stops counting', async () => {
    const [here, there] = await twoScenes();
    const [asker, subscriber] = await Promise.all([here.connect(), there.connect()]);
    const rooms = Array.from({ length: 10_000 }, (_, index) => `SUBSCRIBE room:${index}`);
    await subscriber.pipeline(...rooms);
    expect(there.calls.length).toBeLessThan(500);
    const counts = () => asker.send('PUBSUB', 'NUMSUB', 'room:0', 'room:9999');
    const written = () =>
      there.calls
        .splice(0)
        .map(({ key, words }) => [key.split('/')[1], (words[1] as Buffer).length < 1.1 * pageBytesMax]);
    written();

    there.skippedMs += heartbeatMs;
    await until(() => there.calls.length > 0);
    expect(written()).toEqual([['index', true]]);
    await subscriber.send('UNSUBSCRIBE', 'room:0');
    expect(written()).toEqual([
      ['index', true],
      ['page', true],
    ]);
    expect(await counts()).toBe('*4 $6 room:0 :0 $9 room:9999 :1');

    await stage.advanceTime(indexTtlMs);
    await until(async () => (await counts()) === '*4 $6 room:0 :0 $9 room:9999 :0');
  });

  test('a registration that was deleted is written again', async () => {
    const [here, there] = await twoScenes();
    const [asker] = await Promise.all([here.connect(), subscribed(there)]);

    await stage.kv().clear();

    await until(async () => {
      there.skippedMs += 100;
      return (await asker.send('PUBSUB', 'NUMSUB', 'news')) === '*2 $4 news :1';
    });
  });

  test.each([3_600_000, -3_600_000])(
    'messages arrive from a gateway whose clock has jumped by %d ms',
    async (aheadMs) => {
      const [here, there] = await twoScenes();
      const [client, subscriber] = await Promise.all([here.connect(), subscribed(there)]);
      await client.send('PUBLISH', 'news', 'before');

      here.aheadMs = aheadMs;

      expect(await client.send('PUBLISH', 'news', 'after')).toBe(':1');
      expect(await messagesUntil(subscriber, 'after')).toEqual(['before', 'after']);
    },
  );

  test.each([
    ['soon, with their expiries', 1_000, true],
    ['later, with a new time to live', batchArrivalMs + 1_000, false],
  ])('batches that are restored %s are ignored', async (_, afterMs, keepsExpiry) => {
    const [here, there] = await twoScenes();
    await (await here.connect()).send('PUBLISH', 'news', 'old');
    const [kv, backup] = [stage.binary(), []] as [
      ReturnType<typeof stage.binary>,
      { key: Uint8Array; value: Uint8Array; expiresAtMs?: number | undefined }[],
    ];
    for await (const entry of kv.scan({})) backup.push(entry);
    await kv.clear();
    await stage.advanceTime(afterMs);
    const subscriber = await subscribed(there);

    for (const { key, value, expiresAtMs } of backup)
      await kv.put(key, value, keepsExpiry ? { expiresAtMs } : { ttlMs: batchTtlMs });
    await marks(there, 2);
    await (await there.connect()).send('PUBLISH', 'news', 'end');

    expect([backup.length, await messagesUntil(subscriber, 'end')]).toEqual([1, ['end']]);
  });
});

describe('on a cluster that may evict the keys of pub/sub', () => {
  const stage = createStage({ evictPrefixes: ['cache:', '__'] });

  test('pub/sub is refused with advice, and a script that publishes writes nothing', async () => {
    const client = await (await stage.scene()).connect();
    const script = ['EVAL', "redis.call('set', KEYS[1], 1) redis.call('publish', 'news', 'x')", 1, 'k'];

    const replies = await client.pipeline('SUBSCRIBE news', 'PUBLISH news x', script, 'GET k');

    expect(replies).toEqual([
      ...Array<unknown>(3).fill(expect.stringMatching(/^-REFUSED .* --evict-prefix "__".* narrower prefix/)),
      '$-1',
    ]);
  });
});
