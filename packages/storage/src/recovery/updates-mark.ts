import type { ManifestFile } from './manifest.js';
import { naming } from './take-directory.js';

/** Whether promises and renewed records may be written. The manifest says so first, or an older program would take them for damage. */
export class UpdatesMark {
  readonly #manifest: ManifestFile | undefined;
  #areAllowed: boolean;
  #allowing: Promise<void> | undefined;

  /** @param manifest is absent for an engine without files */
  constructor(manifest?: ManifestFile) {
    this.#manifest = manifest;
    this.#areAllowed = manifest?.current.updates === true;
  }

  get areAllowed(): boolean {
    return this.#areAllowed;
  }

  /** Allows updates, and resolves when that is durable. After a failure the next call tries again. */
  allow(): Promise<void> {
    if (this.#areAllowed) return Promise.resolve();
    this.#allowing ??= naming('cannot write the manifest', async () => {
      await this.#manifest?.update({ updates: true });
      this.#areAllowed = true;
    }).finally(() => {
      this.#allowing = undefined;
    });
    return this.#allowing;
  }

  /** Resolves once nothing is being written. */
  async idle(): Promise<void> {
    await this.#allowing?.catch(() => undefined);
  }
}
