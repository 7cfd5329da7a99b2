/**
 * The cache of `sessions.bench.mjs` for an hour of virtual time. Three nodes with the default settings run in this process,
 * without a network. Their files are not kept, so the script reports only memory.
 *
 *     node benchmarks/purging/simulated-hour.bench.mjs [minutes, 60]
 *
 * @quick 1
 */
import { createNode, memoryDirectory } from '@kv/node';
import { replicaMethods } from '@kv/proto/internal';
import {
  createManualClock,
  createManualTimers,
  createRecordingLogger,
  createSeededRandom,
} from '@kv/testing';

import { megabytes } from '../dist/harness/index.js';

const clock = createManualClock({ nowMs: Date.UTC(2030, 0) });
const timers = createManualTimers(clock);
const listening = new Map();
const callOf = (address, name) => async (request) => listening.get(address).replica[name](request, {});
const transport = {
  listen: async ({ host, port }, services) => {
    listening.set(`${host}:${port}`, services);
    return { port, setServing() {}, async close() {} };
  },
  connect: (address) => ({
    ...Object.fromEntries(Object.keys(replicaMethods).map((name) => [name, callOf(address, name)])),
    describe: () => Promise.reject(new Error('no cluster yet')),
    close() {},
  }),
};
const peers = ['a', 'b', 'c'].map((id) => ({ id, address: `${id}:1` }));
const ports = { clock, timers, transport, random: createSeededRandom(1), logger: createRecordingLogger() };
const nodes = await Promise.all(
  peers.map(({ id }) => createNode({ id, host: id, peers, dataDirectory: memoryDirectory }, ports)),
);
await timers.advanceAsync(5_000);

const session = { value: Buffer.alloc(1_000), ttlMs: 60_000, consistency: 'quorum', wantPrevious: false };
let count = 0;
const put = () => nodes[0].coordinator.put({ key: Buffer.from(`session:${count++}`), ...session });
for (let minute = 1; minute <= Number(process.argv[2] ?? 60); minute += 1) {
  const looks = [];
  for (let step = 0; step < 240; step += 1) {
    await Promise.all([...Array.from({ length: 500 }, put), timers.advanceAsync(250)]);
    looks.push(await listening.get('a:1').cluster.status({}, {}));
  }
  const most = (name) => Math.max(...looks.map((look) => look[name]));
  console.log(`minute ${minute}: memory ${megabytes(most('memoryBytes'))}, ${most('tombstones')} remainders`);
}
