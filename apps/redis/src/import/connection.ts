import { isAscii } from 'node:buffer';

import { messageOf } from '@kv/cli-core';
import { Redis } from 'ioredis';

import type { SourceAddress } from './import-options.js';

export type SourceCommand = readonly [name: string, ...words: (string | number | Buffer)[]];

/** Stands for a reply that a retry would not bring, for example because the source answers NOPERM. */
export class Refusal {
  /** The `problem` is the reason that is shown for a key that is left out. */
  constructor(
    readonly message: string,
    readonly problem = message,
  ) {}
}

/** The other side has closed the connection, as Redis does when a client's pending replies exceed a limit. */
export class ConnectionClosed extends Error {}

/** One connection to the Redis that is copied. It repeats nothing, and is of no use after a failure. */
export class Connection {
  readonly #redis: Redis;
  readonly #logins: SourceAddress['logins'];
  /** The cause of a closed connection, which the errors of its commands do not give. */
  #failure: string | undefined;

  constructor({ logins, ...address }: SourceAddress, timeoutMs: number) {
    this.#logins = logins;
    this.#redis = new Redis({
      ...address,
      protocol: 2,
      lazyConnect: true,
      enableReadyCheck: false,
      disableClientInfo: true,
      retryStrategy: () => null,
      connectTimeout: timeoutMs,
      socketTimeout: timeoutMs,
      disconnectTimeout: 0,
    }).on('error', (error: NodeJS.ErrnoException) => (this.#failure ??= error.message || error.code));
  }

  get isOpen(): boolean {
    return this.#redis.status === 'ready';
  }

  /** Connects and logs in. */
  async open(): Promise<void> {
    await this.#redis.connect().catch(this.#throwCause);
    let refusal: Refusal | undefined;
    for (const login of this.#logins) {
      const [reply] = await this.send([['auth', ...login]]);
      if (!(reply instanceof Refusal)) return;
      refusal ??= reply;
    }
    // As in redis-cli, a password for a server that needs none is no error.
    if (refusal === undefined || /no password is set|without any password|wrong number/.test(refusal.message))
      return;
    // The error for an unknown command quotes its arguments, and with them the password.
    throw new Error(refusal.message.replace(/,? with args beginning with.*/s, ''));
  }

  /** Sends the commands as one pipeline, and returns a reply or a `Refusal` for each. */
  send(commands: readonly SourceCommand[]): Promise<unknown[]> {
    const redis = this.#redis;
    redis.stream.cork();
    const replies = commands.map(([name, ...words]) =>
      redis.callBuffer(name, words.map(asTextIfAscii)).catch(refusalOf),
    );
    redis.stream.uncork();
    return Promise.all(replies).catch(this.#throwCause);
  }

  close(): void {
    this.#redis.disconnect();
  }

  readonly #throwCause = (error: unknown): never => {
    const cause = this.#failure ?? messageOf(error);
    throw /is closed|ECONNRESET|EPIPE/.test(cause) ? new ConnectionClosed(cause) : new Error(cause);
  };
}

/** Returns a remark on what to do about a connection that cannot be opened, or an empty text. */
export function adviceOn(cause: string): string {
  if (/^(NOAUTH|WRONGPASS)/.test(cause)) return ' (give the password in the URL, or in REDISCLI_AUTH)';
  if (/PEM|DECODER|key values/.test(cause)) return ' (check --source-tls-cert and --source-tls-key)';
  if (/altnames|cert's CN/.test(cause)) return ' (--source-tls-server-name gives the name to expect)';
  if (/self.signed|unable to (verify|get)/.test(cause)) return ' (--source-tls-ca names its authority)';
  return /closed|ECONNRESET|EPIPE|time|ETIMEDOUT/.test(cause)
    ? ' (a server with TLS needs rediss://, and any other redis://)'
    : '';
}

/** ioredis writes a command faster if none of its words is a Buffer. */
function asTextIfAscii(word: SourceCommand[number]): SourceCommand[number] {
  return typeof word === 'object' && isAscii(word) ? word.toString('latin1') : word;
}

function refusalOf(error: unknown): Refusal {
  const { name, message } = error as Error;
  if (name !== 'ReplyError' || /^(LOADING|BUSY|TRYAGAIN|MASTERDOWN|NOAUTH|DENIED) |^ERR max /.test(message))
    throw error;
  return new Refusal(messageOf(error), `the source answers ${messageOf(error)}`);
}
