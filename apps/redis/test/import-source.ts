/** Fills and limits the Redis that a test of `kv-redis import` copies. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';

import type { RawClient, Word } from './raw-client.js';

export interface Server {
  readonly port: number;
  readonly redis: RawClient;
}

export const mib = 2 ** 20;
export const documentedRights = '-@all +@read +@connection +info +select';
export const figureOf = async ({ redis }: Server, name: string) =>
  Number(new RegExp(` ${name}:(\\d+)`).exec(await redis.send('INFO'))![1]);

/** Runs the Lua statements for each i from 1 to the count. */
export const repeat = (count: number, statements: string): Word[] => [
  'EVAL',
  `for i = 1, ${count} do ${statements} end`,
  0,
];
export const strings = (count: number, bytes: number) =>
  repeat(count, `redis.call('set', '${bytes}:' .. i, string.rep('a', ${bytes}))`);

export async function leaveFree(server: Server, bytes: number, policy = 'allkeys-lru'): Promise<void> {
  const limit = (await figureOf(server, 'used_memory')) + bytes;
  await server.redis.pipeline(`CONFIG SET maxmemory-policy ${policy}`, `CONFIG SET maxmemory ${limit}`);
}

/** Returns the URL of a new user, who has all rights but for the rules. */
export async function urlWith({ redis, port }: Server, rules: string): Promise<string> {
  await redis.pipeline(`ACL SETUSER reader reset on >secret ~* +@all ${rules}`);
  return `redis://reader:secret@127.0.0.1:${port}`;
}

/** Starts a proxy for one connection. It runs the fault before it passes on the first request with this command. */
export async function urlWithFaultAt(
  { port }: Server,
  command: string,
  fault: () => Promise<unknown>,
): Promise<string> {
  let happened: Promise<unknown> | undefined;
  const proxy = createServer((client) => {
    const server = connect(port, '127.0.0.1');
    const held = async function* (chunks: AsyncIterable<Buffer>) {
      for await (const chunk of chunks) {
        if (chunk.toString().toLowerCase().includes(`\r\n${command}\r\n`)) await (happened ??= fault());
        yield chunk;
      }
    };
    pipeline(client, held, server, () => undefined);
    server.pipe(client);
    proxy.close();
  }).listen(0, '127.0.0.1');
  await once(proxy, 'listening');
  return `redis://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
}
