/** `kv-redis import`: scans the source, reads its keys, and stores them as `kv import` does, or only counts them. */
import {
  createOutput,
  createProgress,
  type ImportCounts,
  type ImportIo,
  importRecords,
  LockSurvey,
  printable,
  sentenceOf,
  type StoredRecord,
  type StoreRecord,
} from '@kv/cli-core';
import { type ResolvedEndpoints, timeoutMsDefault } from '@kv/client';

import { Database } from '../database.js';
import { databaseCount } from '../limits.js';
import { CommandError } from '../resp/errors.js';
import { Census } from './census.js';
import { type ImportOptions, importOptionsOf } from './import-options.js';
import { KeyReader } from './key-reader.js';
import { openDatabases, scanDatabase } from './scan-source.js';
import { Source } from './source.js';
import type { SourceKey } from './source-key.js';

interface Place {
  readonly database: number;
  readonly name: Buffer;
}

const incompleteExitCode = 3;
const writesInFlight = 1024;

/** Without a terminal, the progress is printed as a line at this interval. */
const progressLineMs = 10_000;

/** Resolves to the exit code. @throws CommanderError, or KvError if the import stops early */
export async function runImport(words: readonly string[], io: ImportIo): Promise<number> {
  return new Import(importOptionsOf(words, io.env), io).run();
}

class Import {
  readonly #options: ImportOptions;
  readonly #io: ImportIo;
  readonly #source: Source;
  readonly #progress: ReturnType<typeof createProgress>;
  readonly #census = new Census();
  readonly #written: ImportCounts = { imported: 0, failed: 0, skipped: 0 };
  #read = 0;
  #leftOut = 0;
  #database = 0;
  #shownAtMs: number;

  constructor(options: ImportOptions, io: ImportIo) {
    this.#options = options;
    this.#io = io;
    this.#progress = createProgress(io, {
      err: createOutput(io.stderr, io.env),
      state: () => ({ text: this.#progressText }),
    });
    this.#source = new Source(options.source, {
      ...io,
      deadlineMs: options.deadlineMs,
      report: (line) => this.#report(line),
    });
    this.#shownAtMs = io.nowMs();
  }

  async run(): Promise<number> {
    const { cluster, database } = this.#options;
    try {
      const databases = await openDatabases(this.#source, database);
      if (this.#source.room.freeBytes === undefined)
        await this.#report(
          'The source does not show its memory in INFO, so it is read slowly. If it is nearly full, it may still evict keys.',
        );
      if (database !== undefined)
        await this.#report(`Only database ${database} is read, because the URL names it.`);
      await (cluster === undefined
        ? this.#readAll(databases, () => undefined)
        : this.#copy(databases, cluster));
    } catch (error) {
      if (this.#written.imported > 0)
        await this.#report(`The copy is incomplete: imported ${this.#written.imported}.`);
      throw error;
    } finally {
      this.#source.close();
      const { evictedKeys } = this.#source;
      if (evictedKeys > 0)
        await this.#report(
          `The source evicted ${evictedKeys} of its keys during the run. A copy may lack them.`,
        );
      this.#progress.stop();
    }
    const { imported } = this.#written;
    const counts = `imported ${imported}, left out ${this.#leftOut}, expired ${this.#read - imported - this.#leftOut}`;
    await createOutput(this.#io.stdout, this.#io.env).line(
      cluster === undefined ? this.#census.report() : counts,
    );
    return this.#leftOut + this.#source.evictedKeys === 0 ? 0 : incompleteExitCode;
  }

  async #copy(databases: readonly number[], { endpoints, ...security }: ResolvedEndpoints): Promise<void> {
    const io = this.#io;
    const { signal } = io;
    const client = io.connect(endpoints, { ...security, keyEncoding: 'binary', valueEncoding: 'binary' });
    try {
      // A wrong address or token fails here once, and not for each key.
      await client.describe({ signal });
      await importRecords<Place>((store) => this.#readAll(databases, store), this.#written, {
        client,
        io,
        signal,
        nameOf,
        concurrency: writesInFlight,
        deadlineMs: this.#options.deadlineMs,
        timeoutMs: timeoutMsDefault,
        consistency: 'quorum',
        locks: new LockSurvey({ client, signal }),
        onHeld: (place) => this.#leaveOut(place, 'in the cluster it is a lock that somebody holds'),
        onFailed: (error, place) => this.#leaveOut(place, sentenceOf(error)),
      });
    } finally {
      await client.close();
    }
  }

  async #readAll(databases: readonly number[], store: StoreRecord<Place>): Promise<void> {
    const reader = new KeyReader(this.#source, this.#io.nowMs);
    for (const index of databases) {
      this.#database = index;
      const database = new Database(index, this.#options.keyPrefix);
      for await (const names of scanDatabase(this.#source, index, this.#options.match)) {
        for await (const keys of reader.read(names)) await this.#storeGroup(keys, database, store);
        await this.#printProgress();
      }
    }
    await this.#source.check();
  }

  async #storeGroup(
    keys: readonly SourceKey[],
    database: Database,
    store: StoreRecord<Place>,
  ): Promise<void> {
    this.#read += keys.length;
    for (const key of keys) {
      if (key.value === undefined && key.problem === undefined) continue;
      const place = { database: database.index, name: key.name };
      const record = key.problem ?? recordOf(key, database);
      const isLeftOut = typeof record === 'string';
      this.#census.add(key.type, isLeftOut ? undefined : record);
      const waiting = isLeftOut ? this.#leaveOut(place, record) : store(record, place);
      if (waiting !== undefined) await waiting;
    }
  }

  #leaveOut(place: Place, problem: string): Promise<void> {
    this.#leftOut += 1;
    return this.#report(`${nameOf(place)}: left out: ${problem}`);
  }

  get #progressText(): string {
    const counts = `read ${this.#read}, imported ${this.#written.imported}, left out ${this.#leftOut}`;
    return `at database ${this.#database}: ${counts}`;
  }

  async #printProgress(): Promise<void> {
    if (this.#io.stderr.isTTY === true || this.#io.nowMs() - this.#shownAtMs < progressLineMs) return;
    this.#shownAtMs = this.#io.nowMs();
    await this.#report(this.#progressText);
  }

  /** The copy goes on when nobody reads standard error any more. */
  #report(line: string): Promise<void> {
    return this.#progress.report(line).catch(() => undefined);
  }
}

/** Returns the record to store, or the reason why the gateway could not serve the key. */
function recordOf({ name, value, expiresAtMs }: SourceKey, database: Database): StoredRecord | string {
  if (database.index >= databaseCount) return `the gateway has only ${databaseCount} databases`;
  try {
    return { key: database.keyOf(name), value: value!, expiresAtMs };
  } catch (error) {
    if (error instanceof CommandError) return error.message.replace(/^REFUSED /, '');
    throw error;
  }
}

function nameOf({ database, name }: Place): string {
  return `database ${database}, key "${printable(name)}"`;
}
