/**
 * The CPU time of one quorum operation in its pure core. Prints JSON.
 *
 *     node benchmarks/replication/cores.bench.mjs
 */
import { timestampOf, zeroTimestamp } from '@kv/hlc';
import { createReadCore, createWriteCore } from '@kv/replication';
import { encodeRecord, readRecord } from '@kv/storage';

const owners = [1, 2, 3];
const at = timestampOf(Date.now());
const version = { timestamp: at, node: 1 };
const key = Buffer.from('key-00000000');
const value = Buffer.alloc(100, 7);
const record = readRecord(encodeRecord({ key, value, version }));
const facts = { hlcTime: at, purgeFloor: zeroTimestamp, epoch: 1, incarnations: [] };
const stored = { kind: 'stored', previous: record, ...facts };
const found = { kind: 'found', record, ...facts };
const absent = { kind: 'absent', ...facts };

function write() {
  const core = createWriteCore({ owners, required: 2, version, wantPrevious: true });
  core.step({ kind: 'start' });
  core.step({ kind: 'answer', from: 1, round: 1, answer: stored });
  return core.step({ kind: 'answer', from: 2, round: 1, answer: stored });
}

function read(second) {
  const core = createReadCore({ owners, required: 2, writeQuorum: 2, at });
  core.step({ kind: 'start' });
  core.step({ kind: 'answer', from: 1, round: 1, answer: found });
  core.step({ kind: 'answer', from: 2, round: 1, answer: second });
  return core.step({ kind: 'answer', from: 3, round: 1, answer: found });
}

function microsecondsPerCall(calls, run) {
  for (let call = 0; call < calls / 10; call += 1) run();
  const began = performance.now();
  for (let call = 0; call < calls; call += 1) run();
  return ((performance.now() - began) * 1000) / calls;
}

console.log(
  JSON.stringify({
    coreWriteUs: microsecondsPerCall(200_000, write),
    coreReadUs: microsecondsPerCall(200_000, () => read(found)),
    coreReadWriteBackUs: microsecondsPerCall(200_000, () => read(absent)),
  }),
);
