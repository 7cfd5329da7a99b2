import { memberNumbered, refusal, type Shortage, shortagesOf, type View } from '@kv/membership';

import { silentShortageMessage } from './change-refusals.js';
import type { ViewChanger } from './view-changer.js';

interface Removal {
  readonly view: View;
  readonly joint: View;
  /** The caches that eviction shrinks before the removal begins. */
  readonly shrinking: readonly Shortage[];
}

/**
 * Refuses a removal or replacement that would overfill an owner that does not answer. Such an owner cannot
 * abort the change, and would never get its copies after its return. Its limit is taken to be the one that it
 * last reported, or else the smallest among the owners that answer, scaled up if its weight is higher.
 *
 * That limit may be wrong, so it judges only an operator's request, and never a join or a running change.
 *
 * @throws KvError `invalid-argument`
 */
export function refuseSilentShortage(
  { view, joint: { next }, shrinking }: Removal,
  changer: Pick<ViewChanger, 'heartbeats' | 'lastMemoryLimitOf'>,
): void {
  if (next === undefined) return;
  const heartbeats = changer.heartbeats();
  const { members } = view.layout;
  const weightOf = (member: number): number => memberNumbered(view, member)!.weight;
  const guessFor = (member: number): number =>
    Math.min(
      ...members.map(
        (other) =>
          (heartbeats.get(other)?.memoryBytesMax || Infinity) *
          Math.max(1, weightOf(member) / weightOf(other)),
      ),
    );
  const silent = members.filter((member) => !heartbeats.has(member));
  const limits = new Map(
    silent.map((member) => [
      member,
      { memoryBytesMax: changer.lastMemoryLimitOf(member) ?? guessFor(member) },
    ]),
  );
  const keptShare = Math.min(1, ...shrinking.map(({ bytesMax, bytesNeeded }) => bytesMax / bytesNeeded));
  const shortage = shortagesOf({ view, next }, heartbeats, limits).find(
    ({ bytesNeeded, bytesMax }) => bytesNeeded * keptShare > bytesMax,
  );
  if (shortage === undefined) return;
  const isGuessed = changer.lastMemoryLimitOf(shortage.member) === undefined;
  throw refusal(silentShortageMessage(view, shortage, isGuessed));
}
