import type { TopResponse, UsageResponse } from '@kv/proto';

import type { CallerOptions } from '../../options.js';

export interface UsageOptions extends CallerOptions {
  /** Covers only the keys that begin with this text or these bytes. By default all keys that the user may read are covered. */
  readonly prefix?: string | Uint8Array | undefined;
}

export interface TopOptions extends UsageOptions {
  /** How long the nodes watch, from 1 to 10,000 ms. Default 1,000. */
  readonly durationMs?: number | undefined;
}

/** The prefixes and keys that take the most memory. Their names are bytes. `kv/v1/usage.proto` describes the fields. */
export type ClusterUsage = Readonly<UsageResponse>;

/** The busiest prefixes, keys and users. The names of prefixes and keys are bytes. `kv/v1/usage.proto` describes the fields. */
export type ClusterTraffic = Readonly<TopResponse>;
