import { isAscii } from 'node:buffer';

import { type CliIo, messageOf } from '@kv/cli/import';
import { isKvError, KvError } from '@kv/client';
import { Redis } from 'ioredis';

import type { SourceAddress } from './import-options.js';

export type SourceCommand = readonly [name: string, ...words: (string | number | Buffer)[]];

/** An error reply that a retry would not change, such as NOPERM. */
export class Refusal {
  constructor(readonly message: string) {}
}

interface SourcePorts extends Pick<CliIo, 'nowMs' | 'sleep' | 'signal'> {
  readonly deadlineMs: number;
  readonly report: (line: string) => Promise<void>;
}

/** A connection counts as lost if it owes a reply and is silent for this long. */
const silenceMsMax = 10_000;
const retryPauseMs = 250;

/** The connection to the Redis that is copied. It connects again after a failure, and repeats the commands. */
export class Source {
  readonly #address: SourceAddress;
  readonly #ports: SourcePorts;
  #redis: Redis | undefined;
  /** The cause of a closed connection, which the errors of its commands do not give. */
  #failure: unknown;
  #isReconnecting = false;
  #database = 0;
  #info: string | undefined;

  constructor(address: SourceAddress, ports: SourcePorts) {
    this.#address = address;
    this.#ports = ports;
  }

  /** Connects, and returns the text of INFO unless the server refuses it. A failure is not retried, since the URL may be wrong. */
  async open(): Promise<string | undefined> {
    this.#ports.signal.addEventListener('abort', this.close);
    try {
      return (this.#info = await this.#connect());
    } catch (error) {
      this.#ports.signal.throwIfAborted();
      const cause = messageOf(this.#failure ?? error);
      if (cause.startsWith('Unknown RESP')) throw this.error('does not speak the protocol of Redis');
      throw this.error(`cannot be read: ${cause}${this.#adviceOn(cause)}`);
    }
  }

  async select(database: number): Promise<Refusal | undefined> {
    if (database === this.#database) return undefined;
    const [reply] = await this.send([['select', database]]);
    if (reply instanceof Refusal) return reply;
    this.#database = database;
    return undefined;
  }

  /** Sends the commands as one pipeline, and returns a reply or a `Refusal` for each. Calls must not overlap. @throws KvError */
  async send(commands: readonly SourceCommand[]): Promise<unknown[]> {
    const { nowMs, sleep, signal, deadlineMs, report } = this.#ports;
    for (let failedAtMs: number | undefined; ;) {
      try {
        signal.throwIfAborted();
        if (this.#redis!.status !== 'ready' || this.#isReconnecting) await this.#reconnect();
        return await this.#pipeline(commands);
      } catch (error) {
        signal.throwIfAborted();
        if (isKvError(error)) throw error;
        const cause = messageOf(this.#failure ?? error);
        if (failedAtMs === undefined) await report(`the source has failed, and is tried again: ${cause}`);
        failedAtMs ??= nowMs();
        if (nowMs() - failedAtMs >= deadlineMs) throw this.error(`has failed for ${deadlineMs} ms: ${cause}`);
        await sleep(retryPauseMs, signal).catch(() => undefined);
      }
    }
  }

  readonly close = (): void => this.#redis?.disconnect();

  error(problem: string): KvError {
    return new KvError(
      'unavailable',
      `the source at ${this.#address.host!}:${this.#address.port!} ${problem}`,
    );
  }

  async #connect(): Promise<string | undefined> {
    this.close();
    this.#failure = undefined;
    const timeoutMs = Math.min(silenceMsMax, this.#ports.deadlineMs);
    const { logins, ...address } = this.#address;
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
    await this.#redis.connect();
    await this.#logIn(logins);
    const [info] = await this.#pipeline([['info']]);
    return info instanceof Refusal ? undefined : String(info);
  }

  async #logIn(logins: SourceAddress['logins']): Promise<void> {
    let refusal: Refusal | undefined;
    for (const login of logins) {
      const [reply] = await this.#pipeline([['auth', ...login]]);
      if (!(reply instanceof Refusal)) return;
      refusal ??= reply;
    }
    // As in redis-cli, a password for a server that needs none is no error.
    if (refusal === undefined || /no password is set|without any password|wrong number/.test(refusal.message))
      return;
    // The error for an unknown command quotes its arguments, and with them the password.
    throw new Error(refusal.message.replace(/,? with args beginning with.*/s, ''));
  }

  /** A cursor of SCAN is valid only in the process that issued it. In another one it would skip keys without an error. */
  async #reconnect(): Promise<void> {
    this.#isReconnecting = true;
    const [before, now] = [this.#info, await this.#connect()].map(
      (info) => /^run_id:\w+/m.exec(info ?? '')?.[0],
    );
    if (before === undefined || before !== now) {
      const event =
        before === undefined
          ? 'lost its connection, and without INFO a restart cannot be ruled out'
          : 'has restarted or failed over';
      throw this.error(`${event}. The scan might miss keys, so run the import again`);
    }
    if (this.#database !== 0) await this.#redis!.select(this.#database);
    this.#isReconnecting = false;
  }

  #pipeline(commands: readonly SourceCommand[]): Promise<unknown[]> {
    const redis = this.#redis!;
    redis.stream.cork();
    const replies = commands.map(([name, ...words]) =>
      redis.callBuffer(name, words.map(asTextIfAscii)).catch(refusalOf),
    );
    redis.stream.uncork();
    return Promise.all(replies);
  }

  #adviceOn(cause: string): string {
    if (/^(NOAUTH|WRONGPASS)/.test(cause)) return ' (give the password in the URL, or in REDISCLI_AUTH)';
    if (/PEM|DECODER|key values/.test(cause)) return ' (check --source-tls-cert and --source-tls-key)';
    if (/altnames|cert's CN/.test(cause)) return ' (--source-tls-server-name gives the name to expect)';
    if (/self.signed|unable to (verify|get)/.test(cause)) return ' (--source-tls-ca names its authority)';
    return /closed|ECONNRESET|EPIPE|time|ETIMEDOUT/.test(cause)
      ? ' (a server with TLS needs rediss://, and any other redis://)'
      : '';
  }
}

/** ioredis writes a command faster if none of its words is a Buffer. */
function asTextIfAscii(word: SourceCommand[number]): SourceCommand[number] {
  return typeof word === 'object' && isAscii(word) ? word.toString('latin1') : word;
}

function refusalOf(error: unknown): Refusal {
  const { name, message } = error as Error;
  if (name !== 'ReplyError' || /^(LOADING|BUSY|TRYAGAIN|MASTERDOWN|NOAUTH|DENIED) |^ERR max /.test(message))
    throw error;
  return new Refusal(messageOf(error));
}
