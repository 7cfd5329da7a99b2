import type { Writable } from 'node:stream';

import type { KvClient, KvClientOptions } from '@kv/client';

type BinaryClient = KvClient<'binary', 'binary'>;

/** The record in one line of NDJSON. */
export interface RecordLine {
  readonly key: Uint8Array;
  /** The value is undefined if the key was deleted. */
  readonly value: Uint8Array | undefined;
  /** The expiry in Unix milliseconds, or undefined if the value never expires. */
  readonly expiresAtMs: number | undefined;
  /** The names of the line's fields that an import does not know. */
  readonly ignoredFields?: readonly string[];
  readonly marks?: ExportMarks | undefined;
}

/** The fields that mark the first and the last record of a plain export. */
export interface ExportMarks {
  readonly exportStart: boolean;
  /** The last record has the number of all records of its export here. */
  readonly exportEnd: number | undefined;
}

export type StoredRecord = RecordLine & { readonly value: Uint8Array };

/** The methods of the client that an import uses. Keys and values are bytes. */
export type ImportClient = Pick<
  BinaryClient,
  'getEntry' | 'put' | 'delete' | 'describe' | 'status' | 'close'
> &
  Partial<Pick<BinaryClient, 'needsDrain' | 'drained'>>;

/** The input and output of an import. `systemImportIo()` returns the real ones, and a test may replace any of them. */
export interface ImportIo<Client = ImportClient> {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly stdout: Writable & { readonly isTTY?: boolean };
  readonly stderr: Writable & { readonly isTTY?: boolean };
  /** Aborts when the user interrupts. If a signal of the system was the cause, the reason is its name. */
  readonly signal: AbortSignal;
  readonly nowMs: () => number;
  readonly sleep: (delayMs: number, signal: AbortSignal) => Promise<void>;
  readonly connect: (endpoints: readonly string[], options: KvClientOptions<'binary', 'binary'>) => Client;
}
