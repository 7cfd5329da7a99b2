import type { NodeComposition } from '@kv/node';
import type { Image } from '@kv/storage';
import {
  checkExport,
  countersOf,
  type FinishedExport,
  type History,
  type Operation,
  type SerialOperation,
  type SerialRead,
  withSumsAsPuts,
} from '@kv/testing/checkers';

import { changed } from '../bugs/seams.js';
import type { Machine } from '../machines/machine.js';

/** Collects the exports of a run, and the images that nodes make for them. */
export class ExportMonitor {
  readonly finished: FinishedExport[] = [];
  readonly #images: { readonly image: Image; readonly process: Machine['process'] }[] = [];

  get hasOpenImages(): boolean {
    return this.#images.some(({ image, process }) => image.isOpen && process?.isAlive === true);
  }

  observed(composition: NodeComposition, { process }: Machine): NodeComposition {
    return {
      ...composition,
      imagesPorts: (sound) => {
        const ports = composition.imagesPorts?.(sound) ?? sound;
        const engine = changed(ports.engine, {
          image: (prefix) => {
            const image = ports.engine.image(prefix);
            this.#images.push({ image, process });
            return image;
          },
        });
        return { ...ports, engine };
      },
    };
  }

  /** Judges each export by the operations on the keys of transactions, and by the plain writes and evictions of all other keys. */
  judge(
    serial: readonly SerialOperation[],
    { operations, expiryToleranceMs: toleranceMs = 0 }: History,
  ): string[] {
    const history = [...withSumsAsPuts(serial), ...operations.flatMap(asSerialWrite)];
    return this.finished.flatMap((exported) => {
      const untold = untoldCountersOf(exported, serial);
      const isJudged = ({ key }: { readonly key: string }): boolean => !untold.has(key);
      return checkExport(
        { ...exported, entries: exported.entries.filter(isJudged) },
        history.map((each) => ({
          ...each,
          reads: each.reads.filter(isJudged),
          writes: each.writes.filter(isJudged),
        })),
        { toleranceMs },
      );
    });
  }
}

/** Returns the counters whose exported sum no commit has returned. Such a sum names no write, so it has no place in the order. */
function untoldCountersOf({ entries }: FinishedExport, serial: readonly SerialOperation[]): Set<string> {
  const counters = countersOf(serial);
  const isTold = ({ key, entry }: SerialRead): boolean =>
    serial.some(({ writes }) => writes.some((write) => write.key === key && write.value === entry?.value));
  return new Set(entries.filter((read) => counters.has(read.key) && !isTold(read)).map(({ key }) => key));
}

function asSerialWrite(operation: Operation): SerialOperation[] {
  if (operation.kind === 'get') return [];
  const { id, kind, key, level, value, ttlMs = 0, beganMs, endedMs } = operation;
  // A quorum may lack a write that was acknowledged at ONE.
  const { outcome, version } =
    level === 'one' ? ({ outcome: 'unknown', version: undefined } as const) : operation;
  const writes = [{ key, value, ttlMs, version }];
  return [{ name: `${kind} #${id} on ${key}`, kind: 'plain', beganMs, endedMs, outcome, reads: [], writes }];
}
