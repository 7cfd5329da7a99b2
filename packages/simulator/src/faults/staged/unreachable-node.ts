/** Staged faults for reachability checks, and for the shorter waits beside an avoided member (rule *Reachability*). */
import type { Probe } from '../../history/probes.js';
import type { Machine } from '../../machines/machine.js';
import { accounts } from '../../plan/draw-transactions.js';
import type { Undo } from '../fault.js';
import { comeBack } from './minority-faults.js';
import { sicknesses } from './sick-node.js';
import type { Stage } from './stage.js';

/** GUARANTEES states this bound. */
const waitMsMax = 500;
const absentMs = 2_000;

const absences = [
  'killed',
  'without power',
  'cut off from its peers',
  'cut off from everybody',
  'unheard by its peers',
  'unheard by everybody',
  'deaf to its peers',
  'deaf to everybody',
] as const;

/** One node is killed, or its machine becomes unreachable. No operation may fail, or take longer than the bound. */
export async function loseMachine(stage: Stage): Promise<Undo> {
  const [sick, ...peers] = (stage.chance(0.7) ? stage.homesFirst : stage.cast) as [Machine, ...Machine[]];
  const absence = stage.pick(absences)!;
  const hosts = stage.machines.map(({ host }) => host);
  const clients = [hosts, hosts, [peers[0]!.host]].map((each) => stage.createClient(each));
  // Seldom operations meet nodes that have only their probes to notice the fault.
  const pauseMsMax = stage.pick([30, 30, 1_000])!;
  let endsAtMs = Infinity;

  const loops = loadOf(Math.round(stage.nowMs)).map(async (probe, index) => {
    while (stage.nowMs < endsAtMs) {
      const beganAtMs = stage.nowMs;
      const [failure] = await stage.probes.run([probe], [clients[index % clients.length]!]);
      const tookMs = Math.round(stage.nowMs - beganAtMs);
      const what = `while ${sick.id} was ${absence}, the ${probe.kind} of ${probe.key}`;
      if (failure !== undefined) stage.object('available', `${what} failed: ${failure.message}`);
      else if (tookMs > waitMsMax) stage.object('available', `${what} took ${tookMs} ms`);
      await stage.sleep(pauseMsMax * stage.pick([0, 0.3, 0.6, 1])!);
    }
  });
  await stage.sleep(stage.between(200, 1_200));
  sick.holdDown();
  endsAtMs = stage.nowMs + absentMs;
  await sicknesses[absence]({ stage, sick, sickMs: absentMs, peers, everybody: [...peers, ...clients] });
  await Promise.all(loops);
  await stage.end();
  await comeBack(stage, sick);
  for (const client of clients) await client.close();
  return stage.end;
}

function loadOf(name: number): Probe[] {
  return [
    { kind: 'increment', key: `counter-${name}` },
    { kind: 'increment', key: `counter-${name}` },
    { kind: 'increment', key: `counter-quiet-${name}` },
    { kind: 'put', key: `plain-${name}` },
    { kind: 'get', key: `plain-${name}` },
    { kind: 'put-if-version', key: `alone-${name}` },
    { kind: 'transfer', key: accounts[0]! },
  ];
}

/**
 * Some members avoid one that is alive and keeps its queues. Its messages are slow, so its leases end and its transactions are closed
 * while it still works on them. The slow links may also fail a reachability check.
 */
export async function avoidLiveNode(stage: Stage): Promise<Undo> {
  const [avoided, ...peers] = stage.homesFirst as [Machine, ...Machine[]];
  const mistaken = peers.filter((_, index) => index === 0 || stage.chance(0.7));
  for (const peer of peers) stage.slow(avoided, peer, stage.pick([0, 40, 90, 150, 300])!);
  const forMs = stage.between(500, 2_000);
  const endsAtMs = stage.nowMs + forMs;
  stage.burst(forMs);
  // Each answer to a probe ends the mistake, so it is made again and again.
  while (stage.nowMs < endsAtMs) {
    for (const { health } of mistaken) (health?.avoided as Set<number> | undefined)?.add(avoided.member);
    await stage.sleep(10);
  }
  await stage.end();
  return stage.end;
}
