import { naming } from '../files/file-errors.js';
import { intentFlag, renewedFlag } from '../record/record-layout.js';
import type { Features, ManifestFile } from './manifest.js';

/** The levels of a data directory's format. Each includes those below it. */
export const formatLevels = { plain: 0, updates: 2, transactions: 3, largeValues: 5 } as const;

/** Knows which kinds of records may be written. The manifest says so first, or an older program would take them for damage. */
export class FormatLevel {
  current: number = formatLevels.plain;
  /** The flags of the records that may not be written yet. */
  refusedFlags = 0;
  readonly #manifest: ManifestFile | undefined;
  #raising: Promise<void> | undefined;

  /** @param manifest is absent for an engine without files */
  constructor(manifest?: ManifestFile) {
    this.#manifest = manifest;
    this.#reach(manifest?.current ?? {});
  }

  get features(): Features {
    return featuresOf(this.current);
  }

  /** Resolves when the format of that level is durable. After a failure the next call tries again. */
  async raise(level: number): Promise<void> {
    const features = featuresOf(level);
    while (this.current < levelOf(features)) {
      this.#raising ??= naming('cannot write the manifest', async () => {
        await this.#manifest?.update(features);
        this.#reach(features);
      }).finally(() => {
        this.#raising = undefined;
      });
      await this.#raising;
    }
  }

  /** Resolves once nothing is being written. */
  async idle(): Promise<void> {
    while (this.#raising !== undefined) await this.#raising.catch(() => undefined);
  }

  #reach(features: Features): void {
    this.current = levelOf(features);
    this.refusedFlags = (features.updates ? 0 : renewedFlag) | (features.transactions ? 0 : intentFlag);
  }
}

function levelOf({ updates, transactions, largeValues }: Features): number {
  if (largeValues) return formatLevels.largeValues;
  if (transactions) return formatLevels.transactions;
  return updates ? formatLevels.updates : formatLevels.plain;
}

function featuresOf(level: number): Features {
  if (level >= formatLevels.largeValues) return { updates: true, transactions: true, largeValues: true };
  if (level >= formatLevels.transactions) return { updates: true, transactions: true };
  return level >= formatLevels.updates ? { updates: true } : {};
}
