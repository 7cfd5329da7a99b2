import type { ProfileName } from './profiles.js';

/** A profile and a seed name one run. */
export type Pair = readonly [profile: ProfileName, seed: number];

/** These runs have each found a fault, or fail without some rule of overload control, so every full run repeats them. */
export const pastFailures: readonly Pair[] = [
  ['disks', 200022],
  ['drift', 981002],
  ['drift', 981039],
  ['drift', 981080],
  ['drift-outage', 421],
  ['drift-outage', 431],
  ['drift-outage', 436],
  ['drift-outage', 442],
  ['exports', 319],
  ['hidden-old-copies', 22],
  ['hidden-old-copies', 24],
  ['loss-in-rebuild', 20070],
  ['lost-copies', 34],
  ['lost-majority', 2396],
  ['lost-majority', 5052],
  ['lost-majority', 200131],
  ['lost-majority', 2157152],
  ['old-copies', 16],
  ['old-copies', 32],
  ['overload', 12],
  ['overload', 408],
  ['overload', 747],
  ['overload', 1020],
  ['overload', 610018],
  ['overload', 610067],
  ['overload', 610091],
  ['overload', 630230],
  ['overload-any-call', 10],
  ['overload-any-call', 17],
  ['overload-any-call', 31],
  ['overload-any-call', 39],
  ['overload-any-call', 1021],
  ['overload-any-call', 1270],
  ['overload-any-call', 31224],
  ['overload-any-call', 880006],
  ['overload-node-down', 13],
  ['overload-node-down', 48],
  ['overload-node-down', 324],
  ['overload-node-down', 339],
  ['overload-node-down', 343],
  ['overload-node-down', 347],
  ['overload-node-down', 1039],
  ['overload-node-down', 300242],
  ['overload-node-down', 600041],
  ['overload-node-down', 630243],
  ['overload-quorum', 12],
  ['overload-quorum', 408],
  ['overload-quorum', 1020],
  ['overload-quorum', 1037],
  ['overload-quorum', 1270],
  ['overload-quorum-node-down', 48],
  ['overload-quorum-node-down', 324],
  ['regions', 6],
  ['short-faults', 113],
  ['short-faults', 224],
  ['short-faults', 100566],
  ['sick-node', 5002],
  ['transactions-crashes', 1803],
  ['transactions-crashes', 400196],
  ['transactions-sick', 134],
  ['unreachable', 6],
  ['upkeep', 100619],
  ['whole-marks', 91031],
  ['zones-drift', 981008],
  ['zones-drift', 982005],
  ['zones-half', 981000],
];

/** Takes the profiles in turn. Each gets consecutive seeds of its own, because seeds take purging modes and watchers in turn. */
export function pairsInTurn(
  profiles: readonly ProfileName[],
  { count, from }: { readonly count: number; readonly from: number },
): Pair[] {
  const seedsEach = Math.ceil(count / profiles.length);
  return Array.from({ length: count }, (_, index) => {
    const place = index % profiles.length;
    return [profiles[place]!, from + place * seedsEach + Math.floor(index / profiles.length)];
  });
}
