import { intentFlag, renewedFlag } from '../record/record-layout.js';
import type { Features, ManifestFile } from './manifest.js';
import { naming } from './take-directory.js';

/** Knows which kinds of records may be written. The manifest says so first, or an older program would take them for damage. */
export class FormatLevel {
  /** The flags of the records that may not be written yet. */
  refusedFlags = 0;
  readonly #manifest: ManifestFile | undefined;
  #features: Features = {};
  #raising: Promise<void> | undefined;

  /** @param manifest is absent for an engine without files */
  constructor(manifest?: ManifestFile) {
    this.#manifest = manifest;
    this.#reach(manifest?.current ?? {});
  }

  get features(): Features {
    return this.#features;
  }

  /** Allows a feature and those before it, and resolves when that is durable. After a failure the next call tries again. */
  async allow(feature: keyof Features): Promise<void> {
    while (this.#features[feature] !== true) {
      const features = { updates: true, [feature]: true } as const;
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

  #reach({ updates, transactions }: Features): void {
    this.#features = { updates, transactions };
    this.refusedFlags = (updates ? 0 : renewedFlag) | (transactions ? 0 : intentFlag);
  }
}
