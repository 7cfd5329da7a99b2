import { checkNames, namesOf } from '@kv/arguments';

import type { AnyEncoding } from './encodings.js';
import { EmbeddedStore } from './embedded-store.js';
import { storePartitions } from '../limits.js';
import { memoryBytesMaxDefault } from '../system/machine-memory.adapter.js';
import { nodeFileSystem } from '../system/node-file-system.adapter.js';
import { readOnlyParts } from '../engine/engine-parts.js';
import { openLocalEngine } from '../engine/open-engine.js';
import { rethrowWithAdvice } from './open-advice.js';
import { resolveEngineOptions } from '../options.js';
import type { EnginePorts, Timers } from '../ports.js';
import type { KvStore } from './store.js';
import { resolveStoreOptions, type StoreOptions } from './store-options.js';
import { StoreParts } from './store-parts.js';
import { systemBootId } from '../system/boot-id.adapter.js';
import { systemClock, systemTimers } from '../system/system-ports.adapter.js';
import { waitingForLock } from './wait-for-lock.js';

const portNames = namesOf<EnginePorts>({
  fileSystem: true,
  clock: true,
  timers: true,
  bootId: true,
  logger: true,
  onFatal: true,
  onDirectoryLost: true,
  onSync: true,
});

/**
 * Opens the store in a directory, and creates it if necessary. With `':memory:'` nothing is written to disk.
 * A directory has one writer at a time, and any number of readers: see the options `readOnly` and `lockTimeoutMs`.
 *
 * @param ports replacements for the real file system, clock and other ports
 * @throws TypeError, or KvError: `invalid-argument` (a wrong option, missing permissions), `unavailable` (the
 * directory is open in this or another process, as the message says), `corrupt` (the directory belongs to another
 * program or a newer version), `disk-full`
 * @example
 * const store = await open('data', { valueEncoding: 'json' });
 * await store.put('user:1', { name: 'Ada' });
 * store.get('user:1'); // { name: 'Ada' }
 * await store.close();
 */
export async function open<
  KeyEncoding extends AnyEncoding = 'utf8',
  ValueEncoding extends AnyEncoding = 'utf8',
>(
  directory: string,
  options: StoreOptions<KeyEncoding, ValueEncoding> = {},
  ports: Partial<EnginePorts> = {},
): Promise<KvStore<KeyEncoding, ValueEncoding>> {
  const resolved = resolveStoreOptions(options);
  checkNames(ports, portNames);
  const clock = ports.clock ?? systemClock();
  // A store that somebody forgot to close must not keep the process from ending.
  const timers = ports.timers ?? systemTimers({ keepAlive: false });
  const fileSystem = ports.fileSystem ?? nodeFileSystem(ports);
  const keepAliveTimers = ports.timers ?? systemTimers();
  const engineOptions = {
    ...resolved.engine,
    directory,
    partitions: storePartitions,
    retainTombstones: false,
  };
  const enginePorts = { bootId: systemBootId(), ...ports, clock, timers, fileSystem };
  const engine = resolved.readOnly
    ? await openLocalEngine(engineOptions, { ...enginePorts, timers: withoutDelays(timers) }, readOnlyParts)
    : await waitingForLock(() => openLocalEngine(engineOptions, enginePorts), resolved.lockTimeoutMs, {
        clock,
        timers: keepAliveTimers,
      }).catch((error: unknown) => rethrowWithAdvice(error, { fileSystem, directory }));
  return new EmbeddedStore(new StoreParts(engine, resolved, { clock, timers, keepAliveTimers }));
}

/** Throws what `open` would reject with for these arguments, for an adapter that opens its store later. */
export function checkOpenOptions(directory: string, options: StoreOptions<AnyEncoding, AnyEncoding>): void {
  const { engine } = resolveStoreOptions(options);
  resolveEngineOptions({ ...engine, directory }, { memoryBytesMax: memoryBytesMaxDefault });
}

/** A reader never grows, so it needs neither checkpoints nor sweeps. Their timers would keep it in memory until it is closed. */
function withoutDelays(timers: Timers): Timers {
  return { after: () => () => undefined, nextTurn: (callback) => timers.nextTurn(callback) };
}
