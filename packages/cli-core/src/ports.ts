import type { Writable } from 'node:stream';

import type { KvClient, KvClientOptions } from '@kv/client';

type BinaryClient = KvClient<'binary', 'binary'>;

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
