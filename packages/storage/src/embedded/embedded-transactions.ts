import { Buffer } from 'node:buffer';

import {
  addToCounter,
  checkedSignal,
  checkNames,
  type Commit as AnyCommit,
  type CommitResult as AnyCommitResult,
  type EncodedCommit,
  type EncodedWrite,
  type HelperTransaction,
  mapPlaces,
  namesOf,
  nextTurn,
  parseCounter,
  type Replaced,
  type Transaction as AnyTransaction,
  type TransactionOptions,
  Transactions,
  Waits,
} from '@kv/arguments';
import type { Version } from '@kv/hlc';

import type { LocalEngine } from '../engine/local-engine.js';
import { updateTimeoutMsDefault, updateTimeoutMsMax } from '../limits.js';
import { KeyList } from '../memory/records/key-list.js';
import { integer } from '../options.js';
import type { Clock, Timers } from '../ports.js';
import { type Appender, deletion, type Mutation } from './appender.js';
import { expiryOf, gone } from './call-options.js';
import type { EmbeddedUpdates } from './embedded-updates.js';
import type { AnyEncoding, DecodedBy, EncodableBy } from './encodings.js';
import { refusalOf, rethrowCopy } from './refusals.js';
import type { StoreCodecs } from './store-codecs.js';

/** What the function of `transaction` reads and writes with. */
export type EncodedTransaction<K extends AnyEncoding, V extends AnyEncoding> = AnyTransaction<
  EncodableBy<K>,
  EncodableBy<V>,
  DecodedBy<V>,
  Version
>;
/** The type of `tx` as a parameter of a helper function. With text values, it also accepts the `tx` of a typed store. */
export type Transaction<K extends AnyEncoding = 'utf8', V extends AnyEncoding = 'utf8'> = [V] extends ['utf8']
  ? HelperTransaction<EncodableBy<K>, EncodableBy<V>, DecodedBy<V>, Version>
  : EncodedTransaction<K, V>;
export type Commit<K extends AnyEncoding = 'utf8', V extends AnyEncoding = 'utf8'> = AnyCommit<
  EncodableBy<K>,
  EncodableBy<V>
>;
export type CommitResult<K extends AnyEncoding = 'utf8'> = AnyCommitResult<EncodableBy<K>, Version>;

interface Parts<K extends AnyEncoding, V extends AnyEncoding> {
  readonly engine: LocalEngine;
  readonly codecs: StoreCodecs<K, V>;
  readonly updates: EmbeddedUpdates;
  readonly appender: Appender;
}

const optionNames = namesOf<TransactionOptions>({ timeoutMs: true, signal: true });

/** A commit tests its checks and appends its writes as one atomic batch, without a pause in between. */
export class EmbeddedTransactions<K extends AnyEncoding, V extends AnyEncoding> extends Transactions<
  EncodableBy<K>,
  EncodableBy<V>,
  DecodedBy<V>,
  Version
> {
  readonly close: () => void;

  constructor(parts: Parts<K, V>, ports: { readonly clock: Clock; readonly timers: Timers }) {
    const { codecs, updates } = parts;
    const { clock, timers } = ports;
    const waits = new Waits({ closedError: () => refusalOf('closed') }, ports);
    const keys = new KeyList();
    super({
      waits,
      clock,
      timeoutMsDefault: updateTimeoutMsDefault,
      ...transactionCodecs(codecs),
      expiryOf: (lifetime) => {
        const expiresAtMs = expiryOf(lifetime, clock);
        return expiresAtMs === gone ? undefined : expiresAtMs;
      },
      checkOptions: (options) => {
        const { timeoutMs, signal } = checkNames(options, optionNames);
        if (timeoutMs !== undefined) integer('timeoutMs', timeoutMs, { min: 1, max: updateTimeoutMsMax });
        return { timeoutMs, signal: checkedSignal(signal) };
      },
      read: (key) => Promise.resolve(updates.readStored(key)),
      commit: async (commit) => {
        const result = await apply(commit, { ...parts, clock, keys });
        // A store in memory waits for no I/O, so a loop of retries would keep all timers from firing.
        if (!result.applied) await nextTurn(timers);
        return result;
      },
    });
    this.close = () => waits.close();
  }
}

export function transactionCodecs<K extends AnyEncoding, V extends AnyEncoding>(codecs: StoreCodecs<K, V>) {
  return {
    prefix: codecs.prefix,
    encodeKey: (key: EncodableBy<K>): Buffer => codecs.encodeKey(key),
    encodeValue: (value: EncodableBy<V>, replaced?: Replaced): Buffer =>
      Buffer.from(codecs.encodeValue(value, replaced)),
    // The encoding `view` would otherwise share its bytes with later reads of the key, and with the commit.
    decodeValue: (bytes: Uint8Array): DecodedBy<V> => codecs.decodeValue(new Uint8Array(bytes)),
  };
}

async function apply<K extends AnyEncoding, V extends AnyEncoding>(
  { checks, writes }: EncodedCommit,
  {
    engine,
    codecs,
    updates,
    appender,
    clock,
    keys,
  }: Parts<K, V> & { readonly clock: Clock; readonly keys: KeyList },
): Promise<AnyCommitResult<string, Version>> {
  if (writes.size > 0) appender.throwIfReadOnly();
  const holds = mapPlaces('checks', [...checks.values()], ({ key, ifVersion }) =>
    updates.has(key, ifVersion),
  );
  const failedKeys = [...checks.keys()].filter((_, index) => !holds[index]);
  const versions: Version[] = [];
  if (failedKeys.length > 0 || writes.size === 0) {
    // The caller acts on what the checks have found, so a crash must not undo that.
    await Promise.all([...checks.values()].map(({ key }) => updates.settled(key)));
    return failedKeys.length > 0 ? { applied: false, failedKeys } : { applied: true, versions };
  }
  const sums: bigint[] = [];
  const add = (counter: Uint8Array | undefined, by: Uint8Array): Uint8Array => {
    const sum = codecs.checkValue(addToCounter(counter, parseCounter(by)!));
    sums.push(parseCounter(sum)!);
    return sum;
  };
  const mutationOf = (write: EncodedWrite): Mutation => {
    const { key, keepTtl = false, isIncrement = false } = write;
    const stored = keepTtl || isIncrement ? updates.readStored(key) : undefined;
    const value = isIncrement ? add(stored?.value, write.value!) : write.value;
    const expiresAtMs = stored?.expiresAtMs ?? expiryOf(write, clock);
    engine.memory.key.load(key);
    keys.add(engine.memory.key);
    return value === undefined || expiresAtMs === gone ? deletion : { value, expiresAtMs, flags: 0 };
  };
  keys.clear();
  appender.appendAll(mapPlaces('writes', [...writes.values()], mutationOf), keys, (version) =>
    versions.push(version),
  );
  await engine.written().catch(rethrowCopy);
  return sums.length === 0 ? { applied: true, versions } : { applied: true, versions, sums };
}
