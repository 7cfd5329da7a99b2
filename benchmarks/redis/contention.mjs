/** The part of the gateway's benchmark in which 50 connections contend for keys. Each has one command in flight. */
import { Redis } from 'ioredis';

import { inTurns, printRatio } from '../dist/harness/index.js';

const connectionCount = 50;
const turnMs = 500;
const countBoth = "redis.call('incr', KEYS[2]) return redis.call('incr', KEYS[1])";
const create =
  "local id = redis.call('incr', KEYS[1]) redis.call('hset', 'item:' .. id, 'owner', ARGV[1]) return id";

const onSharedKeys = (redis) => redis.eval(countBoth, 2, 'total', 'everybody');
const loads = {
  'a total and a key for each user': (redis, user) => redis.eval(countBoth, 2, 'total', `user:${user}`),
  // Every second command returns the job, so that the lists keep their size.
  "RPOPLPUSH with each worker's list": (redis, user, round) =>
    round % 2 === 0 ? redis.rpoplpush('jobs', `worker:${user}`) : redis.rpoplpush(`worker:${user}`, 'jobs'),
  'a new id from a counter': (redis, user) => redis.eval(create, 1, 'last-id', user),
  'commands on one and on two keys': (redis, user, round) =>
    (user + round) % 2 === 0 ? redis.incr('total') : onSharedKeys(redis),
};

export async function contention(port, turns) {
  const connections = Array.from({ length: connectionCount }, () => new Redis({ host: '127.0.0.1', port }));
  try {
    await connections[0].rpush('jobs', ...Array(10 * connectionCount).keys());
    for (const [title, load] of Object.entries(loads)) {
      let refusals = 0;
      const rateOf = async (command, forMs) => {
        const result = await run(connections, command, forMs);
        refusals += result.refusals;
        return result.rate;
      };
      const sides = [load, onSharedKeys].map((command) => () => rateOf(command, turnMs));
      // These turns only warm both sides up.
      await inTurns(sides, Math.ceil(turns / 2));
      const rates = await inTurns(sides, turns);
      printRatio(`${title} ÷ a script on two shared keys, ${refusals} TRYAGAIN`, rates);
    }
    await watchLoop(connections, 2 * turns * turnMs);
  } finally {
    for (const redis of connections) redis.disconnect();
  }
}

async function watchLoop(connections, forMs) {
  const wins = connections.map(() => 0);
  const round = async (redis, user) => {
    await redis.watch('watched');
    const count = Number(await redis.get('watched'));
    if (
      (await redis
        .multi()
        .set('watched', count + 1)
        .exec()) !== null
    )
      wins[user] += 1;
  };
  await run(connections, round, forMs);
  const total = wins.reduce((sum, each) => sum + each);
  console.log(
    `WATCH loop: ${total} rounds won in ${forMs} ms, ${Math.min(...wins)} to ${Math.max(...wins)} by each connection`,
  );
}

async function run(connections, command, forMs) {
  const startMs = performance.now();
  let [successes, refusals] = [0, 0];
  const loop = async (redis, user) => {
    for (let round = 0; performance.now() - startMs < forMs; round += 1) {
      try {
        await command(redis, user, round);
        successes += 1;
      } catch (error) {
        if (!error.message.startsWith('TRYAGAIN ')) throw error;
        refusals += 1;
      }
    }
  };
  await Promise.all(connections.map(loop));
  return { rate: (successes * 1_000) / (performance.now() - startMs), refusals };
}
