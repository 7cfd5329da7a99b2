import { physicalMs } from '@kv/hlc';
import type { NodeComposition, NodeWatchesPorts } from '@kv/node';

import { changed } from '../bugs/seams.js';

/**
 * A mark names a time by the clock of its node, which may be far off in a simulation. This notes the true time at which the node read
 * that clock. So marks are judged exactly, without a tolerance for drift that would hide most races.
 */
export class MarkTimes {
  readonly #time: { readonly nowMs: number };
  /**
   * Maps the time that a mark names to true time. The earliest counts, since clocks stand still and go back.
   */
  readonly #trueMs = new Map<number, number>();

  constructor(time: { readonly nowMs: number }) {
    this.#time = time;
  }

  /** Returns the true time of a mark, or undefined if no node has noted that time for one. */
  trueMsOf(atMs: number): number | undefined {
    return this.#trueMs.get(atMs);
  }

  observed(composition: NodeComposition): NodeComposition {
    const watchesPorts = (sound: NodeWatchesPorts): NodeWatchesPorts => {
      const ports = this.#observed(sound);
      return composition.watchesPorts?.(ports) ?? ports;
    };
    return { ...composition, watchesPorts };
  }

  #observed(ports: NodeWatchesPorts): NodeWatchesPorts {
    const { coordinator } = ports;
    const submit = changed(coordinator.submit, {
      serverTime: () => {
        const time = coordinator.submit.serverTime();
        if (!this.#trueMs.has(physicalMs(time))) this.#trueMs.set(physicalMs(time), this.#time.nowMs);
        return time;
      },
    });
    return { ...ports, coordinator: changed(coordinator, { submit }) };
  }
}
