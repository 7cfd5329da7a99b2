import { backoffMs } from '@kv/arguments';
import { hasCode } from '@kv/errors';
import type { MemberAddress, View } from '@kv/membership';

import { viewRetryMsFirst, viewRetryMsMax } from '../../limits.js';
import type { NodePorts } from '../../ports.js';
import type { ViewKeeper } from './view-keeper.js';

export interface ViewLearnerPorts extends Pick<NodePorts, 'clock' | 'logger'> {
  readonly views: ViewKeeper;
}

interface News {
  readonly isNews: () => boolean;
  readonly store: () => Promise<void>;
}

/**
 * Takes over the views and addresses that peers tell, and backs off while the disk refuses them. A failed try reopens the old epoch,
 * which probes all peers at once, and their answers bring the same view again: without a pause that loop would never rest.
 *
 * During a pause, news is rejected with the error of the last try.
 */
export class ViewLearner {
  readonly #ports: ViewLearnerPorts;
  #failure: { readonly error: unknown; readonly round: number; readonly retryAtMs: number } | undefined;
  #learning: Promise<unknown> = Promise.resolve();

  constructor(ports: ViewLearnerPorts) {
    this.#ports = ports;
  }

  learnView(view: View): Promise<void> {
    const { views } = this.#ports;
    return this.#learn({ isNews: () => view.epoch > views.epoch, store: () => views.adopt(view) });
  }

  learnAddresses(told: readonly MemberAddress[]): Promise<void> {
    const { views } = this.#ports;
    return this.#learn({ isNews: () => views.lacksAddresses(told), store: () => views.learnAddresses(told) });
  }

  /** Stores news one at a time, because all peers tell the same news at about the same time. */
  async #learn({ isNews, store }: News): Promise<void> {
    if (!isNews()) return;
    const result = this.#learning.then(() => (isNews() ? this.#try(store) : undefined));
    this.#learning = result.catch(() => undefined);
    await result;
  }

  async #try(store: () => Promise<void>): Promise<void> {
    const { clock, logger } = this.#ports;
    const last = this.#failure;
    if (last !== undefined && clock.monotonicMs() < last.retryAtMs) throw last.error;
    try {
      await store();
      this.#failure = undefined;
    } catch (error) {
      if (hasCode(error, 'closed')) throw error;
      const round = last === undefined ? 0 : last.round + 1;
      const pauseMs = backoffMs(round, { firstMs: viewRetryMsFirst, maxMs: viewRetryMsMax });
      this.#failure = { error, round, retryAtMs: clock.monotonicMs() + pauseMs };
      logger.warn(
        { err: error, pauseMs },
        'this node cannot store a newer view: check that its disk has room',
      );
      throw error;
    }
  }
}
