import { createToken, type Right, withUser } from '@kv/access';
import { framed } from '@kv/proto';
import { call, Connection } from '@kv/streams';
import { createMemoryFileSystem, type MemoryFileSystem, ticking } from '@kv/testing';

import { createNode, type Node, type NodeOptions } from '../src/index.js';
import { tickingPorts } from './ticking-ports.js';

export const clusterSecret = 's'.repeat(32);

export type Headers = Readonly<Record<string, string>>;
type Rights = Readonly<Record<string, Partial<Record<Right, readonly string[]>>>>;

const secretsOf = (name: string) => createToken(name, (count) => Buffer.alloc(count, name));

export const as = (name: string): Headers => ({ authorization: `Bearer ${secretsOf(name).token}` });

export function writeUsers(fileSystem: MemoryFileSystem, users: Rights): void {
  let text = '';
  for (const [name, rights] of Object.entries(users)) {
    text = withUser(
      { name: '', text },
      { name, hash: secretsOf(name).hash, read: [], write: [], admin: [], ...rights },
    );
  }
  fileSystem.replace('/etc/users', Buffer.from(text));
}

/** A cluster of one with these users and an HTTP port, with its files in memory. */
export async function startSecuredNode(
  users: Rights,
  options: Partial<NodeOptions> = {},
  fileSystem = createMemoryFileSystem(),
): Promise<Node> {
  await fileSystem.makeDirectory('/etc');
  writeUsers(fileSystem, users);
  fileSystem.replace(
    '/etc/secret',
    Buffer.from(`\ufeff# rotated\r\n${'n'.repeat(32)}\r\n${clusterSecret} \r\n`),
  );
  const node = await createNode(
    {
      dataDirectory: 'data',
      partitions: 16,
      port: 0,
      httpPort: 0,
      usersFile: '/etc/users',
      clusterSecretFile: '/etc/secret',
      ...options,
    },
    { ...tickingPorts(), fileSystem },
  );
  await node.serving();
  return node;
}

/** Calls any method with any bytes, all over one connection. */
export function rawClient({ port }: Node) {
  const longMs = 60_000;
  const limits = {
    windowBytes: 2 ** 22,
    softTimeoutMs: longMs,
    attemptMs: longMs,
    keepAliveMs: longMs,
    keepAliveTimeoutMs: longMs,
  };
  const connection = new Connection({ host: '127.0.0.1', port }, limits, { timers: ticking.timers });
  async function* answers(path: string, request: Uint8Array, headers: Headers = {}): AsyncGenerator<Buffer> {
    const session = await connection.connected({ timeoutMs: longMs });
    const { signal } = new AbortController();
    yield* call(connection, session, {
      path,
      headers,
      request: framed(Buffer.from(request)),
      messageBytesMax: 2 ** 24,
      signal,
    });
  }
  async function first(...asked: Parameters<typeof answers>): Promise<Buffer> {
    for await (const answer of answers(...asked)) return answer;
    throw new Error('nothing was answered');
  }
  return { answers, first, close: () => connection.close() };
}
