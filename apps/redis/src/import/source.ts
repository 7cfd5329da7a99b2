import { type ImportIo, messageOf } from '@kv/cli-core';
import { isKvError, KvError } from '@kv/client';

import { adviceOn, Connection, ConnectionClosed, Refusal, type SourceCommand } from './connection.js';
import type { SourceAddress } from './import-options.js';
import { Room, smallPipelineBytes } from './room.js';
import { type SourceStatus, StatusReader } from './source-status.js';

/** Describes one command for each item of a list. */
export interface Requests<Item> {
  readonly commandOf: (item: Item) => SourceCommand;
  /** Returns an upper bound for the size of the reply. It is not needed for a reply of a few bytes. */
  readonly replyBytesOf?: (item: Item) => number;
  /** Gets the reply or a `Refusal`, as soon as the pipeline of the item is answered. */
  readonly take: (item: Item, reply: unknown) => void;
}

interface SourcePorts extends Pick<ImportIo, 'nowMs' | 'sleep' | 'signal'> {
  readonly deadlineMs: number;
  readonly report: (line: string) => Promise<void>;
}

/** A connection counts as lost if it owes a reply and is silent for this long. */
const silenceMsMax = 10_000;
const retryPauseMs = 250;

/** A command is given up if the source closes this many connections in a row although the command is sent alone. */
const closesMax = 3;

/** Redis makes an object of each word of a command. This also covers a short reply. */
const wordOverheadBytes = 48;

const replyLimits = 'client-output-buffer-limit or maxmemory-clients';

/**
 * The Redis that is copied. Commands go to it in pipelines that fit its room, and are repeated after a failure. Between pipelines its status
 * is checked, because it may fill up or lose its primary at any time. Calls must not overlap, and throw a `KvError` if the import has to stop.
 */
export class Source {
  readonly room = new Room();
  /** The number of keys that the source has evicted between the first check and the last. */
  evictedKeys = 0;
  readonly #address: SourceAddress;
  readonly #ports: SourcePorts;
  readonly #statusReader = new StatusReader();
  #connection: Connection | undefined;
  #isReconnecting = false;
  #database = 0;
  #status: SourceStatus | undefined;
  #ignoresMaxmemory = false;
  #bytesSinceCheck = 0;

  constructor(address: SourceAddress, ports: SourcePorts) {
    this.#address = address;
    this.#ports = ports;
  }

  /** Connects and checks the source. A failure to connect is not retried, since the URL may be wrong. */
  async open(): Promise<void> {
    this.#ports.signal.addEventListener('abort', this.close);
    try {
      await this.#connect();
      this.#status = await this.#statusReader.read(this.#connection!);
    } catch (error) {
      this.#ports.signal.throwIfAborted();
      const cause = messageOf(error);
      if (cause.startsWith('Unknown RESP')) throw this.error('does not speak the protocol of Redis');
      throw this.error(`cannot be read: ${cause}${adviceOn(cause)}`);
    }
    if (this.#status.link === 'up')
      this.#ignoresMaxmemory = (await this.setting('replica-ignore-maxmemory')) === 'yes';
    await this.check();
  }

  /** The text of the latest INFO, unless the source refuses that command. */
  get info(): string | undefined {
    return this.#status?.info;
  }

  /** Stops the import if the source is no longer fit to be read. */
  check(): Promise<void> {
    return this.#retry(() => this.#check());
  }

  /** Returns the value of a setting, unless the source refuses CONFIG GET. */
  async setting(name: string): Promise<string | undefined> {
    const reply = await this.send(['config', 'get', name]);
    return reply instanceof Refusal ? undefined : (reply as Buffer[])[1]?.toString();
  }

  async select(database: number): Promise<Refusal | undefined> {
    if (database === this.#database) return undefined;
    const reply = await this.send(['select', database]);
    if (reply instanceof Refusal) return reply;
    this.#database = database;
    return undefined;
  }

  /** Returns the reply or a `Refusal`. */
  async send(command: SourceCommand): Promise<unknown> {
    let result: unknown;
    await this.sendEach([command], { commandOf: () => command, take: (_, reply) => (result = reply) });
    return result;
  }

  async sendEach<Item>(
    items: readonly Item[],
    { commandOf, replyBytesOf, take }: Requests<Item>,
  ): Promise<void> {
    const commands = items.map(commandOf);
    const sizes = items.map((item, index) => bytesOf(commands[index]!) + (replyBytesOf?.(item) ?? 0));
    let start = 0;
    let commandsMax = items.length;
    let closes = 0;

    const sendNext = async (): Promise<unknown[]> => {
      const plan = () => pipelineOf(sizes.slice(start, start + commandsMax), this.room.pipelineBytes);
      if (this.#bytesSinceCheck + plan().bytes > smallPipelineBytes) await this.#check();
      const { count, bytes } = plan();
      // Only a single command can exceed the room.
      const problem = replyBytesOf && this.room.problemWith(bytes);
      if (problem !== undefined) return [new Refusal(problem)];
      if (closes === closesMax)
        return [
          new Refusal(`the source closes the connection instead of answering. Raise its ${replyLimits}`),
        ];
      this.#bytesSinceCheck += bytes;
      try {
        return await this.#connection!.send(commands.slice(start, start + count));
      } catch (error) {
        if (!(error instanceof ConnectionClosed)) throw error;
        // The replies may have exceeded a limit of the source, and would do so again.
        if (count === 1) closes += 1;
        else this.room.shrinkBelow(bytes);
        commandsMax = Math.ceil(count / 2);
        return [];
      }
    };

    while (start < items.length) {
      const replies = await this.#retry(sendNext);
      if (replies.length > 0) closes = 0;
      for (const reply of replies) take(items[start++]!, reply);
    }
  }

  readonly close = (): void => this.#connection?.close();

  error(problem: string): KvError {
    return new KvError(
      'unavailable',
      `the source at ${this.#address.host!}:${this.#address.port!} ${problem}`,
    );
  }

  async #retry<Result>(attempt: () => Promise<Result>): Promise<Result> {
    const { nowMs, sleep, signal, deadlineMs, report } = this.#ports;
    for (let failedAtMs: number | undefined; ;) {
      try {
        signal.throwIfAborted();
        if (!this.#connection!.isOpen || this.#isReconnecting) await this.#reconnect();
        return await attempt();
      } catch (error) {
        signal.throwIfAborted();
        if (isKvError(error)) throw error;
        const cause = messageOf(error);
        if (failedAtMs === undefined) await report(`the source has failed, and is tried again: ${cause}`);
        failedAtMs ??= nowMs();
        if (nowMs() - failedAtMs >= deadlineMs) throw this.error(`has failed for ${deadlineMs} ms: ${cause}`);
        // A replica answers MASTERDOWN or LOADING after it has lost its link, which the next check finds.
        this.#bytesSinceCheck = Infinity;
        await sleep(retryPauseMs, signal).catch(() => undefined);
      }
    }
  }

  #connect(): Promise<void> {
    this.close();
    this.#connection = new Connection(this.#address, Math.min(silenceMsMax, this.#ports.deadlineMs));
    return this.#connection.open();
  }

  async #reconnect(): Promise<void> {
    if (this.#status!.identity === undefined)
      throw this.error(
        `lost its connection, and without INFO a restart cannot be ruled out. The scan might miss keys, so run the import again. If this recurs, allow INFO or raise the source's ${replyLimits}`,
      );
    this.#isReconnecting = true;
    await this.#connect();
    await this.#check();
    if (this.#database !== 0) {
      const [reply] = await this.#connection!.send([['select', this.#database]]);
      if (reply instanceof Refusal) throw new Error(reply.message);
    }
    this.#isReconnecting = false;
  }

  async #check(): Promise<void> {
    const before = this.#status!;
    const now = await this.#statusReader.read(this.#connection!);
    this.#status = now;
    // CONFIG RESETSTAT and a restart set the count back.
    this.evictedKeys += Math.max(0, (now.evictedKeys ?? 0) - (before.evictedKeys ?? Infinity));
    this.room.freeBytes = this.#ignoresMaxmemory ? Infinity : now.freeBytes;
    const problem = problemOf(before, now) ?? this.room.problem;
    if (problem !== undefined) throw this.error(problem);
    // Until the source has loaded its data, INFO shows only a part of its databases.
    if (now.isLoading) throw new Error('it is loading its data');
    this.#bytesSinceCheck = 0;
  }
}

/** Says why the source would give old data, or only a part of its data. */
function problemOf(before: SourceStatus, now: SourceStatus): string | undefined {
  if (now.link === 'down')
    return 'is a replica whose link to its primary is down or still syncing, so its keys may be old or missing. Copy the primary, or wait until INFO shows master_link_status:up. If the primary is gone for good, run REPLICAOF NO ONE on the replica';
  if (now.link === 'unknown')
    return 'is a replica, and refuses INFO and ROLE, so its link to its primary cannot be checked. Allow INFO, or copy the primary';
  // A cursor of SCAN is valid only for the data that it was issued for. With other data it would skip keys without an error.
  if (now.identity !== before.identity || now.link !== before.link)
    return 'has restarted or failed over. The scan might miss keys, so run the import again';
  return undefined;
}

/** Takes as many of the first commands as fit the limit, but at least one. */
function pipelineOf(sizes: readonly number[], bytesMax: number): { count: number; bytes: number } {
  let count = 1;
  let bytes = sizes[0]!;
  while (count < sizes.length && bytes + sizes[count]! <= bytesMax) bytes += sizes[count++]!;
  return { count, bytes };
}

function bytesOf(command: SourceCommand): number {
  let bytes = 0;
  for (const word of command) bytes += wordOverheadBytes + (typeof word === 'number' ? 0 : word.length);
  return bytes;
}
