import { firstIndexWhere } from './binary-search.js';
import type { WriteOperation } from './history.js';
import type { Version } from './basic-types.js';
import { compareVersions } from './version-order.js';

/** Lists deletes and expiring puts in the order in which they began, each with the newest version so far. */
export class HidingWrites {
  readonly #beganMs: number[] = [];
  readonly #newest: Version[] = [];

  constructor(writes: readonly WriteOperation[]) {
    let newest: Version | undefined;
    for (const write of writes) {
      if (write.outcome === 'not-applied') continue;
      for (const { version, disowned } of write.stamps) {
        if (!disowned && (newest === undefined || compareVersions(version, newest) > 0)) newest = version;
      }
      if (newest === undefined) continue;
      this.#beganMs.push(write.beganMs);
      this.#newest.push(newest);
    }
  }

  newestBefore(ms: number): Version | undefined {
    return this.#newest[firstIndexWhere(this.#beganMs, (beganMs) => beganMs > ms) - 1];
  }
}
