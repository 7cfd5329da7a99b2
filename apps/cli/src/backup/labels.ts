/** A label is an empty file whose name tells more about a series. So one listing shows all labels. */
import type { NodeVitals } from '@kv/client';

/** The first data directories of a cluster's members, and then their present ones. It is empty in the labels of a cluster that ran 0.8. */
export type Origin = Readonly<NonNullable<NodeVitals['origin']>['directories']>;

export interface Label {
  /** The cluster's time less the nodes' wall clocks. That time never goes back, so it tells which state is the newer one. */
  readonly leadMs: number;
  /** The clock of the backup's machine less the nodes' wall clocks. It gives a second opinion on the age of a file. */
  readonly skewMs: number;
  readonly origin: Origin;
  /** Only the label that follows a complete export has the number of keys. */
  readonly keys?: number | undefined;
}

export interface StoredLabel extends Label {
  readonly name: string;
  /** The label holds from the file with this number up to the next label. */
  readonly number: number;
}

/** These limits keep a name short enough for every file system. */
const directoriesMax = 7;
const idLength = 8;

const labelPattern = /^label-[^_]+_(\d+)_lead(\d+)_skew(-?\d+)(?:_keys(\d+))?((?:_\d+-\d+-[\da-f]+)*)$/;

export function textOfLabel({ leadMs, skewMs, keys, origin }: Label): string {
  const directories = origin
    .slice(0, directoriesMax)
    .map(({ member, incarnation, id }) => `${member}-${incarnation}-${id.slice(-idLength)}`);
  const count = keys === undefined ? [] : [`keys${keys}`];
  return [`lead${leadMs}`, `skew${skewMs}`, ...count, ...directories].join('_');
}

export function storedLabelOf(name: string): StoredLabel | undefined {
  const [, number, leadMs, skewMs, keys, directories] = labelPattern.exec(name) ?? [];
  if (directories === undefined) return undefined;
  const origin = [...directories.matchAll(/_(\d+)-(\d+)-([\da-f]+)/g)].map(([, member, incarnation, id]) => ({
    member: Number(member),
    incarnation: Number(incarnation),
    id: id!,
  }));
  return {
    name,
    number: Number(number),
    leadMs: Number(leadMs),
    skewMs: Number(skewMs),
    keys: keys === undefined ? undefined : Number(keys),
    origin,
  };
}

/** The leads of the nodes may differ by this much. */
const leadSlackMs = 500;

/** A slow answer changes the skew for a moment, which is worth no label. */
const skewSlackMs = 10_000;

export function isSameLead(one: Pick<Label, 'leadMs'>, other: Pick<Label, 'leadMs'>): boolean {
  return Math.abs(one.leadMs - other.leadMs) <= leadSlackMs;
}

export function needsNewLabel(last: Label | undefined, next: Label): boolean {
  if (last === undefined || next.origin.length > last.origin.length) return true;
  return !isSameLead(last, next) || next.skewMs - last.skewMs > skewSlackMs;
}

/** Tells whether an origin that was seen earlier belongs to the cluster that has the present one. */
export function compareOrigins(earlier: Origin, present: Origin): 'same' | 'other' | 'uncertain' {
  if (earlier.some(({ id }) => present.some((each) => each.id.endsWith(id)))) return 'same';
  // Releases before 0.9 forgot a directory once it was replaced, and each replacement raises the member's incarnation.
  const mayBeForgotten = earlier.every(
    ({ member, incarnation }) =>
      (present.find((each) => each.member === member)?.incarnation ?? 0) > incarnation,
  );
  return mayBeForgotten || present.length === 0 ? 'uncertain' : 'other';
}
