import {
  type Heartbeats,
  isChanging,
  isStandby,
  memberNumbered,
  roleOf,
  type Shortage,
  type View,
} from '@kv/membership';
import type { ChangeObstacles } from '@kv/proto';

import type { Logger } from '../../ports.js';
import { shortageMessage } from './change-refusals.js';

/** Remembers what keeps the members from changing, for the log and for `kv doctor`. */
export class ObstacleMonitor {
  readonly #logger: Logger;
  #view: View;
  #attemptsGivenUp = 0;
  #shortages: readonly Shortage[] = [];

  constructor(view: View, logger: Logger) {
    this.#view = view;
    this.#logger = logger;
  }

  adopted(view: View): void {
    const before = this.#view;
    this.#view = view;
    this.#shortages = [];
    if (isChanging(view)) return;
    const isGivenUp = isChanging(before) && view.layout.owners.join() === before.layout.owners.join();
    const isWaiting = (member: number): boolean =>
      roleOf(view, member) === 'waiting' && !isStandby(view, member);
    if (isGivenUp && view.members.some(({ number }) => roleOf(view, number) === 'waiting'))
      this.#attemptsGivenUp += 1;
    else if (isChanging(before) || !view.members.some(({ number }) => isWaiting(number)))
      this.#attemptsGivenUp = 0;
  }

  planned(shortages: readonly Shortage[]): void {
    const news = shortages.filter((each) => !this.#shortages.some(({ member }) => member === each.member));
    for (const shortage of news) this.#logger.warn({}, shortageMessage(this.#view, shortage));
    this.#shortages = shortages;
  }

  obstacles(heartbeats: Heartbeats): ChangeObstacles {
    const view = this.#view;
    return {
      attemptsGivenUp: this.#attemptsGivenUp,
      shortages: this.#shortages.map(({ member, ...bytes }) => ({
        id: memberNumbered(view, member)!.id,
        ...bytes,
      })),
      filledUp: view.members.filter(({ number }) => heartbeats.get(number)?.hasFilledUp).map(({ id }) => id),
    };
  }
}
