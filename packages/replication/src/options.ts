import { KvError } from '@kv/errors';

export interface CoordinatorOptions {
  /**
   * The node number in this process's versions, made of member number and incarnation (rule *Clocks*). Pass a function if a
   * loss of data may raise it.
   */
  readonly node: number | (() => number);
  /** The number of owners of each partition, called N in the protocol. */
  readonly replicationFactor: number;
  /** The number of partitions with which the cluster was created. It is a power of two. */
  readonly partitions: number;
  /** The longest that one call, or one page of a scan, may take, in milliseconds. Default 5,000. */
  readonly requestTimeoutMs?: number | undefined;
  /** After this long a replica that has not answered is thought to hang, in milliseconds. Default 50. */
  readonly softTimeoutMs?: number | undefined;
  /** After this long a quorum that waits for a replica asks the others as well, in milliseconds. Default 10. */
  readonly hedgeAfterMs?: number | undefined;
  /** Background repairs above this many bytes in flight are dropped. Default 8 MiB. */
  readonly repairBytesMax?: number | undefined;
  /** Pages of a scan that are fetched ahead, each from another partition. Default 8. */
  readonly scanAheadPages?: number | undefined;
}

export type ReadyOptions = { readonly [Name in Exclude<keyof CoordinatorOptions, 'node'>]-?: number } & {
  readonly node: () => number;
};

/** @throws KvError `invalid-argument` */
export function readyOptions(options: CoordinatorOptions): ReadyOptions {
  const { node } = options;
  // The node is not a getter. A getter would make V8 treat the object as a dictionary, and every operation reads these
  // options.
  const ready: ReadyOptions = {
    node: typeof node === 'number' ? () => node : node,
    replicationFactor: options.replicationFactor,
    partitions: options.partitions,
    requestTimeoutMs: options.requestTimeoutMs ?? 5_000,
    softTimeoutMs: options.softTimeoutMs ?? 50,
    hedgeAfterMs: options.hedgeAfterMs ?? 10,
    repairBytesMax: options.repairBytesMax ?? 8 * 1024 * 1024,
    scanAheadPages: options.scanAheadPages ?? 8,
  };
  for (const name of ['replicationFactor', 'partitions', 'scanAheadPages'] as const) {
    const isWhole = Number.isSafeInteger(ready[name]) && ready[name] >= 1;
    mustBe(isWhole, `${name} must be a whole number of at least 1, it is ${ready[name]}`);
  }
  for (const name of ['requestTimeoutMs', 'softTimeoutMs', 'hedgeAfterMs'] as const) {
    mustBe(ready[name] > 0, `${name} must be above 0, it is ${ready[name]}`);
  }
  const { partitions, repairBytesMax } = ready;
  mustBe(Number.isSafeInteger(ready.node()), `node must be a whole number, it is ${ready.node()}`);
  mustBe(Math.log2(partitions) % 1 === 0, `partitions must be a power of two, it is ${partitions}`);
  mustBe(repairBytesMax >= 0, `repairBytesMax must not be negative, it is ${repairBytesMax}`);
  return ready;
}

function mustBe(condition: boolean, message: string): void {
  if (!condition) throw new KvError('invalid-argument', message);
}
