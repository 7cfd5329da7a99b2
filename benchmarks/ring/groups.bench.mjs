/**
 * The gains and costs of placing partitions in few replica sets. No cluster runs. There are 1,024 partitions and three copies, while members
 * join one by one from 3 to 48, and leave again in an order drawn from a seed.
 *
 *     node benchmarks/ring/groups.bench.mjs
 */
import { claim, claimGroups, movedShares, replicaSets, sharesByMember } from '@kv/ring';
import { createSeededRandom } from '@kv/testing';

const ring = { partitions: 1_024, replicationFactor: 3 };
const kinds = {
  'equal members': () => ({}),
  'three zones': (index) => ({ zone: `z${index % 3}` }),
  'four nodes a machine': (index) => ({ zone: `z${index >> 2}` }),
  'weights 1 and 2': (index) => ({ weight: 1 + (index % 2) }),
};

const rows = { 'equal members, scattered': figuresOf(claim, kinds['equal members']) };
for (const [name, describe] of Object.entries(kinds)) rows[name] = figuresOf(claimGroups, describe);
console.table(rows);

function figuresOf(assign, describe) {
  const steps = [];
  for (const members of memberLists(describe))
    steps.push({ members, assignment: assign(steps.at(-1)?.assignment, { ...ring, members }) });
  const moves = steps.slice(1).map(({ assignment }, index) => overLeast(steps[index].assignment, assignment));
  const at = (count) =>
    steps.filter(({ members }) => members.length === count).map(({ assignment }) => assignment);
  return {
    'sets of 12': replicaSets(at(12)[0]).length,
    'fatal pairs of 24, %': Math.round(100 * Math.max(...at(24).map((each) => fatalPairShare(each, 24)))),
    'fullest ÷ mean': rounded(Math.max(...steps.map(fullestOverMean))),
    'moved ÷ least': rounded(mean(moves)),
    'at worst': rounded(Math.max(...moves)),
  };
}

function* memberLists(describe) {
  const random = createSeededRandom(1);
  let members = Array.from({ length: 48 }, (_, index) => ({
    id: `n${index}`,
    number: index + 1,
    ...describe(index),
  }));
  for (let count = 3; count <= 48; count += 1) yield members.slice(0, count);
  while (members.length > 3) yield (members = members.toSpliced(random.below(members.length), 1));
}

/** No placement can move less than what the members' shares grow by. */
function overLeast(before, after) {
  const held = sharesByMember(before);
  let least = 0;
  for (const [member, { replicas }] of sharesByMember(after))
    least += Math.max(0, replicas - (held.get(member)?.replicas ?? 0));
  return movedShares(before, after) / least;
}

/** The loss of two members that share a set costs its keys their quorum. */
function fatalPairShare(assignment, count) {
  const pairs = replicaSets(assignment).flatMap(([a, b, c]) => [`${a} ${b}`, `${a} ${c}`, `${b} ${c}`]);
  return new Set(pairs).size / ((count * (count - 1)) / 2);
}

/** Compares only members of one zone and weight, because zones and weights come before evenness. */
function fullestOverMean({ members, assignment }) {
  const shares = sharesByMember(assignment);
  const sharesLike = ({ zone, weight }) =>
    members
      .filter((other) => other.zone === zone && other.weight === weight)
      .map(({ number }) => shares.get(number).replicas);
  return Math.max(...members.map(sharesLike).map((like) => Math.max(...like) / mean(like)));
}

function mean(numbers) {
  return numbers.reduce((sum, number) => sum + number) / numbers.length;
}

function rounded(number) {
  return Number(number.toFixed(2));
}
