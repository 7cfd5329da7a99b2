/** Reports homes that are far from the other owners, because every round of an update goes from the home to a majority. */
import { homeOrders, majorityOf, nextLayout } from '@kv/membership';

import { type Cluster, type Examined, type Finding, type Member, warning } from './finding.js';

/** Another home is much faster if it reaches a majority this many times as fast, and saves at least `savedMsMin`. */
const fasterFactor = 3;

/** A busy home answers probes late by less than this, and must not be taken for a far one. */
const savedMsMin = 30;

/** The advice takes the first of these multiples of the raised nodes' highest weight that moves the homes. */
const weightFactors = [1, 2, 4, 8, 16, 32, 64];

interface Owner extends Member {
  readonly weight: number;
  /** The round trips to the other members, by their ids. */
  readonly roundTripsMs: ReadonlyMap<string, number>;
}

/** The time of one round of an update if this owner is the home. */
interface Round {
  readonly home: Owner;
  readonly ms: number;
}

interface FarHome {
  readonly present: Round;
  readonly best: Round;
}

/** It reports only what weights can mend, and nothing while the members change or one of them tells no round trips. */
export function* homeFindings(cluster: Cluster, nodes: readonly Examined[]): Generator<Finding> {
  const owners = ownersOf(cluster, nodes);
  if (cluster.isChanging === true || owners === undefined) return;
  const far = farHomesAmong(cluster.partitions, owners);
  if (far.length === 0) return;
  const { present, best } = far[0]!;
  const { id, zone } = best.home;
  const holdsAll = cluster.partitions.every((list) => list.includes(best.home.number));
  const near = [...owners.values()].filter((each) => each.id === id || (zone !== '' && each.zone === zone));
  const raised = holdsAll ? [best.home] : near;
  if (!holdsAll && !holdOneCopyOfAll(raised, cluster)) return;
  const highest = Math.max(...raised.map((each) => each.weight));
  const weight = weightFactors
    .map((factor) => factor * highest)
    .find(
      (each) =>
        farHomesAmong(partitionsAfter(cluster, owners, { raised, weight: each }), owners).length === 0,
    );
  const restarts = raised
    .filter((each) => each.weight !== weight)
    .map((each) => `${each.id} with \`--weight ${weight}\``)
    .join(', then ');
  if (weight === undefined || restarts === '') return;
  const data = holdsAll
    ? 'No data moves.'
    : 'Partitions move between the nodes of that zone, which end up with equal shares.';
  yield warning(
    `the primary of ${far.length} of ${cluster.partitions.length} partitions is far from their other replicas: ${present.home.id} reaches a majority in ${Math.round(present.ms)} ms, and ${id} would in ${Math.round(best.ms)} ms`,
    `Each conditional write, counter, lock and commit takes that time twice or more. To move the primary, restart ${restarts}. ${data}`,
  );
}

/** Returns the owners by their numbers, or undefined if something about one of them is not known. */
function ownersOf({ members }: Cluster, nodes: readonly Examined[]): Map<number, Owner> | undefined {
  const owners = new Map<number, Owner>();
  for (const member of members.filter(({ role }) => role === undefined)) {
    const { weight, roundTrips } = nodes.find(({ status }) => status.id === member.id)?.status ?? {};
    if (weight === undefined || roundTrips === undefined) return undefined;
    const roundTripsMs = new Map(roundTrips.map(({ id, roundTripMs }) => [id, roundTripMs]));
    owners.set(member.number, { ...member, weight, roundTripsMs });
  }
  return owners;
}

/** Returns an entry for each partition that another home would serve much faster. Each list of owners begins with its home. */
function farHomesAmong(partitions: Cluster['partitions'], owners: ReadonlyMap<number, Owner>): FarHome[] {
  return partitions.flatMap((numbers) => {
    const set = numbers.flatMap((number) => owners.get(number) ?? []);
    const rounds = set.map((home) => ({ home, ms: roundMs(home, set) }));
    const [present] = rounds;
    const [best] = rounds.toSorted((a, b) => a.ms - b.ms);
    if (present === undefined || best === undefined || present.ms === Infinity) return [];
    const isFar = present.ms >= fasterFactor * best.ms && present.ms - best.ms >= savedMsMin;
    return isFar ? { present, best } : [];
  });
}

/** Returns the round trip from the home to its nearest majority, or Infinity if too few owners answer its probes. */
function roundMs(home: Owner, set: readonly Owner[]): number {
  const timesMs = set.map(({ id }) => (id === home.id ? 0 : (home.roundTripsMs.get(id) ?? Infinity)));
  return timesMs.sort((a, b) => a - b)[majorityOf(set) - 1]!;
}

/** With three copies, a zone that holds one copy of every partition gets no further data from a higher weight. */
function holdOneCopyOfAll(zone: readonly Owner[], { partitions, replicationFactor }: Cluster): boolean {
  const hasOne = (list: readonly number[]): boolean =>
    zone.filter(({ number }) => list.includes(number)).length === 1;
  return replicationFactor === 3 && partitions.every(hasOne);
}

/** Returns the owners that each partition would have with the higher weights, beginning with its home. */
function partitionsAfter(
  { partitions, replicationFactor }: Cluster,
  owners: ReadonlyMap<number, Owner>,
  { raised, weight }: { readonly raised: readonly Owner[]; readonly weight: number },
): Cluster['partitions'] {
  const members = [...owners.values()].map((each) => (raised.includes(each) ? { ...each, weight } : each));
  const present = {
    replicationFactor,
    copies: partitions[0]!.length,
    owners: partitions.flat(),
    members: [...owners.keys()],
    voters: [],
  };
  return homeOrders({ members, layout: nextLayout(present, members, replicationFactor) });
}
