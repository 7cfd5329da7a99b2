import type { Probe } from '../../history/probes.js';
import type { Machine } from '../../machines/machine.js';
import { accounts } from '../../plan/draw-transactions.js';
import type { Undo } from '../fault.js';
import { comeBack } from './minority-faults.js';
import { sicknesses } from './sick-node.js';
import type { Stage } from './stage.js';

/**
 * Rules *Receipts*, *Tracing* and *Commit fences*: one node falls sick while updates and transfers of shared keys are in flight.
 * No key gets a plain write, so none of them may end `unknown`, unless some nodes keep no receipts.
 */
export async function sickenAmidUpdates(stage: Stage): Promise<Undo> {
  const [sick, ...peers] = (stage.chance(0.8) ? stage.homesFirst : stage.cast) as [Machine, ...Machine[]];
  const sickness = stage.pick(Object.keys(sicknesses) as (keyof typeof sicknesses)[])!;
  const sickMs = stage.pick([100, 700, 1_300, 2_500, 2_500])!;
  const hosts = stage.machines.map(({ host }) => host);
  const clients = [hosts, hosts, [peers[0]!.host], [peers[1]!.host]].map((each) => stage.createClient(each));
  const isExcused = stage.machines.some(({ knowsReceipts }) => !knowsReceipts);
  let endsAtMs = Infinity;

  const loops = loadsOf(Math.round(stage.nowMs)).map(async (load, index) => {
    for (let round = 0; stage.nowMs < endsAtMs; round += 1) {
      const probe = load[round % load.length]!;
      const [failure] = await stage.probes.run([probe], [clients[index % clients.length]!]);
      if (failure?.outcome === 'unknown' && !isExcused) {
        const fault = `${sick.id} was ${sickness} for ${sickMs} ms`;
        stage.object(
          'available',
          `while ${fault}, the ${probe.kind} of ${probe.key} ended ${failure.message}`,
        );
      }
      await stage.sleep(stage.between(0, 3));
    }
  });
  await stage.sleep(stage.between(40, 40));
  sick.holdDown();
  endsAtMs = stage.nowMs + stage.pick([30, 150])!;
  await sicknesses[sickness]({ stage, sick, sickMs, peers, everybody: [...peers, ...clients] });
  await stage.sleep(sickMs);
  await stage.end();
  await comeBack(stage, sick);
  await Promise.all(loops);
  for (const client of clients) await client.close();
  await stage.sleep(calmMs);
  return stage.end;
}

/** By this time the peers trust the node again, so that the next fault is the only one. */
const calmMs = 2_000;

/** Each load is a list of operations that one caller repeats. */
function loadsOf(name: number): Probe[][] {
  const on = (use: string, ...kinds: Probe['kind'][]): Probe[] =>
    kinds.map((kind) => ({ kind, key: `${use}-${name}` }));
  return [
    ...Array.from({ length: 6 }, () => on('counter', 'increment')),
    on('counter', 'touch', 'get'),
    on('counter-quiet', 'increment'),
    ...Array.from({ length: 4 }, (): Probe[] => [
      { kind: 'increment', key: `alone-brief-${name}`, ttlMs: 20 },
    ]),
    ...Array.from({ length: 3 }, () => on('alone', 'put-if-absent', 'put-if-version', 'delete-if-version')),
    ...accounts.slice(0, 2).map((key): Probe[] => [{ kind: 'transfer', key }]),
    ...Array.from({ length: 2 }, () => on('serial', 'deposit')),
  ];
}
