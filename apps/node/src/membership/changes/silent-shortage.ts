import { refusal, type Shortage, shortagesOf, type View } from '@kv/membership';

import { silentShortageMessage } from './change-refusals.js';
import type { ViewChanger } from './view-changer.js';

interface Removal {
  readonly view: View;
  readonly successor: View;
  /** The caches that eviction shrinks before the removal begins. */
  readonly shrinking: readonly Shortage[];
}

/**
 * Refuses a removal that would overfill an owner that does not answer. Such an owner cannot abort the change,
 * and would never get its copies after its return. Its limit is taken to be the one that it last reported,
 * or else the smallest among the owners that answer.
 *
 * That limit may be wrong, so it judges only an operator's request, and never a join or a running change.
 *
 * @throws KvError `invalid-argument`
 */
export function refuseSilentShortage(
  { view, successor: { next }, shrinking }: Removal,
  changer: Pick<ViewChanger, 'heartbeats' | 'lastMemoryLimitOf'>,
): void {
  if (next === undefined) return;
  const heartbeats = changer.heartbeats();
  const { members } = view.layout;
  const smallest = Math.min(...members.map((member) => heartbeats.get(member)?.memoryBytesMax || Infinity));
  const silent = members.filter((member) => !heartbeats.has(member));
  const limits = new Map(
    silent.map((member) => [member, { memoryBytesMax: changer.lastMemoryLimitOf(member) ?? smallest }]),
  );
  const keptShare = Math.min(1, ...shrinking.map(({ bytesMax, bytesNeeded }) => bytesMax / bytesNeeded));
  const shortage = shortagesOf({ view, next }, heartbeats, limits).find(
    ({ bytesNeeded, bytesMax }) => bytesNeeded * keptShare > bytesMax,
  );
  if (shortage === undefined) return;
  const isGuessed = changer.lastMemoryLimitOf(shortage.member) === undefined;
  throw refusal(silentShortageMessage(view, shortage, isGuessed));
}
