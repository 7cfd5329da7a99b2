/** Watches all keys as `kv backup --follow` does, beside transactions, and checks the copy at each whole mark (rule *Whole marks*). */
import { isKvError, type KvClient } from '@kv/client';
import { createSeededRandom } from '@kv/testing';

import { connectClient, type ConnectPorts } from '../machines/connect-client.js';
import type { SimulatedCluster } from '../machines/simulated-cluster.js';
import type { Plan, PlannedFollowers } from '../plan/plan.js';
import { waitUntil } from '../runner/start-and-stop.js';
import { moveToken, tearOf, tokens, transfer } from './ledger.js';

type FollowersRun = ConnectPorts & Pick<SimulatedCluster, 'clients' | 'evidence'>;

/** Without faults, a watch that may pause the cluster gets a whole mark within this time, even if it has to list its keys first. */
const wholeMarkMsMax = 30_000;

/** Starts the writers and the watches. Call `finish` after the faults have stopped. */
export function runFollowers({ seed }: Plan, planned: PlannedFollowers, run: FollowersRun) {
  const { world, evidence } = run;
  const random = createSeededRandom(seed * 1_000 + 499);
  const end = new AbortController();
  // These clients run on the machines of planned ones, whose faults they share.
  const clients = run.clients.map(({ process }, number) => connectClient({ seed, number, process }, run));
  const repeat = async (step: (client: KvClient) => Promise<unknown>, restMsMax: number): Promise<void> => {
    const client = random.pick(clients);
    while (!end.signal.aborted) {
      await step(client).catch((error: unknown) => {
        if (!isKvError(error)) throw error;
      });
      await world.sleep(1 + random.below(restMsMax));
    }
  };
  let lastWholeMs = 0;
  const onWholeMark = (copy: ReadonlyMap<string, string>): void => {
    lastWholeMs = world.nowMs;
    const tear = tearOf(copy);
    if (tear !== undefined) evidence.object('whole-marks', undefined, `at a whole mark ${tear}`);
  };
  const watch = (client: KvClient, { marks }: { readonly marks: number }) =>
    follow(client, { marks, signal: end.signal, onWholeMark });
  const running = [
    repeat((client) => transfer(client, random), planned.restMsMax),
    repeat((client) => transfer(client, random), planned.restMsMax),
    ...tokens.map((token) => repeat((client) => moveToken(client, token), 4 * planned.restMsMax)),
    repeat((client) => watch(client, { marks: Infinity }), 200),
    // The first mark of a watch makes a cut at once, so short watches make many.
    repeat((client) => watch(client, { marks: 1 + random.below(3) }), 200),
  ];
  return {
    finish: async (): Promise<void> => {
      const quietMs = world.nowMs;
      if (!(await waitUntil(() => lastWholeMs > quietMs, { withinMs: wholeMarkMsMax, world })))
        evidence.object('liveness', undefined, `no mark was whole for ${wholeMarkMsMax} ms after the faults`);
      end.abort();
      await Promise.all(running);
      await Promise.all(clients.map((client) => client.close()));
    },
  };
}

interface Following {
  /** The watch ends after this many marks. */
  readonly marks: number;
  readonly signal: AbortSignal;
  readonly onWholeMark: (copy: ReadonlyMap<string, string>) => void;
}

async function follow(client: KvClient, { marks, signal, onWholeMark }: Following): Promise<void> {
  const copy = new Map<string, string>();
  let marksLeft = marks;
  const events = client.watch({ prefix: '', batched: true, wholeMarks: { mayPause: true }, signal });
  try {
    for await (const event of events) {
      if (event.type === 'put') copy.set(event.key, event.value!);
      if (event.type === 'gone') copy.delete(event.key);
      if (event.type !== 'synced') continue;
      if (event.isWhole === true) onWholeMark(copy);
      marksLeft -= 1;
      if (marksLeft === 0) return;
    }
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}
