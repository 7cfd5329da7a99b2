/** `kv` is this store, and `kv-quorum` writes at `quorum`. `floor` is the simplest programs with the messages and syncs of that. */
export type SystemName = 'kv' | 'kv-quorum' | 'ioredis' | 'etcd' | 'floor';

/** `always` syncs a write before it is acknowledged, and `interval` syncs it later. */
export type Durability = 'always' | 'interval';

/** One client of a system. The same driver loads every system through this interface. */
export interface Connection {
  /** Resolves with undefined or null if the key is absent. */
  readonly get: (key: string) => Promise<unknown>;
  /** Resolves with anything but undefined and null. It does not ask for the value that it replaces. */
  readonly put: (key: string, value: string) => Promise<unknown>;
  readonly close: () => Promise<void>;
}

export type OpenConnection = (endpoints: readonly string[]) => Promise<Connection>;

/** The server processes of one system, on loopback. */
export interface Servers {
  /** The `host:port` addresses for a client. */
  readonly endpoints: readonly string[];
  stop(): Promise<void>;
}
