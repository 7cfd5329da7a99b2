/** The file that says when a node last needed its keys in order. Losing it costs only one slow listing. */
import type { StorageEngine } from '@kv/storage';

import { keyOrderKeptMs } from '../limits.js';
import { memoryDirectory } from '../options.js';
import type { NodePorts } from '../ports.js';
import { openSealedJson, sealJson } from './sealed-json.js';
import { readWholeFile, writeWholeFile } from './whole-file.js';

interface ListingMarkPorts extends Pick<NodePorts, 'fileSystem' | 'clock' | 'timers' | 'logger'> {
  readonly engine: Pick<StorageEngine, 'keyOrder'>;
  /** Resolves once the node is ready. A sort must not delay that. */
  readonly serving: Promise<void>;
}

const lookIntervalMs = 60_000;

/** The mark may be behind by this much, so that a node that lists all the time seldom writes it. */
const markLagMsMax = 3_600_000;

/** Keeps the keys sorted while the last listing is recent, also across a restart. Returns the function that stops that. */
export function keepKeyOrder(directory: string, ports: ListingMarkPorts): () => Promise<void> {
  const { engine, fileSystem, clock, timers, logger } = ports;
  const file = { directory, name: 'listed.json' };
  let markedAtMs: number | undefined;
  let isStopped = false;
  let cancelTimer = (): void => undefined;
  let updated = Promise.resolve();

  async function update(): Promise<void> {
    if (directory === memoryDirectory) return;
    try {
      markedAtMs ??= timeIn(await readWholeFile(file, fileSystem));
      const { neededAtMs } = engine.keyOrder;
      if (neededAtMs === 0 || Math.abs(neededAtMs - markedAtMs) < markLagMsMax) return;
      await writeWholeFile(file, sealJson({ neededAtMs }), fileSystem);
      markedAtMs = neededAtMs;
    } catch (error) {
      logger.warn(
        { err: error },
        'listed.json cannot be used; the first listing after a restart may be slow',
      );
    }
  }

  function look(): void {
    if (isStopped) return;
    updated = update().then(() => {
      if (isStopped) return;
      const neededAtMs = engine.keyOrder.neededAtMs || (markedAtMs ?? 0);
      engine.keyOrder.keep(neededAtMs > 0 && clock.nowMs() - neededAtMs < keyOrderKeptMs + markLagMsMax);
      cancelTimer = timers.after(lookIntervalMs, look);
    });
  }

  ports.serving.then(look, () => undefined);
  return async () => {
    isStopped = true;
    cancelTimer();
    await updated;
    await update();
  };
}

/** Returns 0 for a mark that is missing or damaged. */
function timeIn(bytes: Uint8Array | undefined): number {
  return Number(bytes && openSealedJson(bytes)?.['neededAtMs']) || 0;
}
