/**
 * Latencies in three regions that are 20, 70 and 90 ms apart, beside etcd and the floor. Proxies on loopback make the distances. Each
 * region has one node and one application, and the home and etcd's leader are in the best region. Both systems sync every write.
 * etcd is left out where it is not installed.
 *
 *     node benchmarks/regions/regions.bench.mjs [--seconds 5] [--checkout DIRECTORY] [--without-zone]
 *
 * The floor is one round trip to the nearest majority, through the same proxies. etcd reads before an increment or a transfer, and then
 * checks the revisions in a transaction. That is also correct with serializable reads, which the last column uses.
 *
 * `--seconds` is the time for each operation. `--checkout` measures another built checkout. `--without-zone` does not tell the clients
 * their zones, which releases up to 0.9 need. Those change their node every 128 operations, so their figures vary between runs.
 *
 * @quick --seconds 0.1
 */
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';

import { alignedTable, print, progress } from '../dist/harness/index.js';
import { startWorker } from '../dist/harness/worker-process.js';
import { versionOf } from '../dist/peers/program.js';
import { roundTripsMs, startEtcdInRegions, startFloor, startStore, zones } from './servers.mjs';

const { values: options } = parseArgs({
  options: {
    seconds: { type: 'string', default: '5' },
    checkout: { type: 'string', default: resolve(import.meta.dirname, '../..') },
    'without-zone': { type: 'boolean' },
  },
});
const forMs = Number(options.seconds) * 1_000;
const warmUpMs = forMs / 5;

const floor = await measure('floor', await startFloor());
const store = await measure('store', await startStore(options.checkout));
const etcdVersion = versionOf('etcd');
const etcd = etcdVersion === undefined ? {} : await measure('etcd', await startEtcdInRegions());

const head = [`median ms in ${zones.join(' / ')}`, 'floor', 'this store', 'etcd', 'etcd, serializable reads'];
const rows = [
  ['get', floor.majority, store.get, etcd.get],
  ['get at `one`', floor.one, store.getAtOne, undefined, etcd.localGet],
  ['put', floor.majority, store.put, etcd.put],
  ['put at quorum', floor.majority, store.quorumPut, etcd.put],
  ['conditional put', floor.majority, store.conditionalPut, etcd.conditionalPut],
  ['increment', floor.majority, store.increment, etcd.increment, etcd.localIncrement],
  ['transfer', floor.majority, store.transfer, etcd.transfer, etcd.localTransfer],
];
const cells = rows.map((row) => head.map((_, column) => row[column] ?? ''));
print(alignedTable(head, cells));
print(etcdVersion ?? 'etcd is not installed');

/** Returns the text of a cell for each operation of the system, and stops its servers. */
async function measure(name, { endpoints, nodeFlags, stop }) {
  const applications = nodeFlags.map((flags) =>
    startWorker(new URL('application.mjs', import.meta.url), flags),
  );
  const inAllRegions = (call) => Promise.all(applications.map(call));
  try {
    const [operations] = await inAllRegions((application, region) =>
      application.call('open', { name, endpoints, ...settingsOf(region) }),
    );
    if (name !== 'floor') await applications[0].call('fill');
    const cellsByOperation = {};
    for (const operation of operations) {
      await inAllRegions((application) => application.call('medianMs', { operation, forMs: warmUpMs }));
      const mediansMs = await inAllRegions((application) =>
        application.call('medianMs', { operation, forMs }),
      );
      cellsByOperation[operation] = mediansMs.map((ms) => ms.toFixed(ms < 10 ? 1 : 0)).join(' / ');
      progress(`${name} ${operation}: ${cellsByOperation[operation]}`);
    }
    return cellsByOperation;
  } finally {
    await inAllRegions((application) => application.stop());
    await stop();
  }
}

function settingsOf(region) {
  const fromHereMs = roundTripsMs[region];
  return {
    nearestFirst: [...zones.keys()].sort((a, b) => fromHereMs[a] - fromHereMs[b]),
    checkout: options.checkout,
    clientOptions: options['without-zone'] ? {} : { zone: zones[region] },
  };
}
