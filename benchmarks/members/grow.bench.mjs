/**
 * Grows a simulated cluster from three nodes, one join at a time, while clients read and write. The simulator's checkers judge the run.
 *
 *     node benchmarks/members/grow.bench.mjs [nodes, 96] [seed, 1]
 *
 * @quick 4
 */
import { growCluster } from '../../packages/simulator/dist/runner/grow.js';

const [nodes = 96, seed = 1] = process.argv.slice(2).map(Number);
if (!Number.isInteger(nodes) || nodes < 4 || !Number.isInteger(seed) || seed < 0) {
  console.error('usage: grow.bench.mjs [nodes, at least 4] [seed]');
  process.exit(2);
}

const violations = await growCluster({
  seed,
  nodes,
  founders: 3,
  partitions: 1_024,
  onJoined: ({ members, tookMs, partitionsHandedOver }) =>
    console.log(
      `${members} members after ${tookMs} ms; ${partitionsHandedOver} partitions changed all their owners`,
    ),
});
for (const { checker, message } of violations) console.log(`${checker}: ${message}`);
console.log(`${violations.length} violations`);
process.exitCode = violations.length === 0 ? 0 : 1;
