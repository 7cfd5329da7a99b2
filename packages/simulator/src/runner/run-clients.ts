import type { SimulatedClient } from '../history/simulated-client.js';
import type { Plan, PlannedOperation } from '../plan/plan.js';
import type { World } from '../world/world.js';
import { judgeFailure } from './available.js';
import type { Bursts, Sequence } from './bursts.js';
import type { RunViolation } from './run-violation.js';

export interface ClientsRun {
  readonly clients: readonly SimulatedClient[];
  readonly world: World;
  /** No operation begins after this time. */
  readonly endMs: number;
  readonly bursts: Bursts;
}

/** Runs the operations of all clients, each sequence in order. Returns the failures that are not allowed. */
export async function runClients(plan: Plan, run: ClientsRun): Promise<RunViolation[]> {
  const sequences = new Map<string, PlannedOperation[]>();
  for (const operation of plan.operations) {
    const name = `${operation.client}/${operation.sequence}`;
    const sequence = sequences.get(name) ?? [];
    sequence.push(operation);
    sequences.set(name, sequence);
  }
  const violations = await Promise.all(
    [...sequences.values()].map((operations) => runSequence(operations, plan, run)),
  );
  return violations.flat();
}

async function runSequence(
  operations: readonly PlannedOperation[],
  plan: Plan,
  { clients, world, endMs, bursts }: ClientsRun,
): Promise<RunViolation[]> {
  const violations: RunViolation[] = [];
  const number = operations[0]!.client;
  const client = clients[number]!;
  const sequence: Sequence = {
    node: plan.clients[number]!.endpoint,
    sleep: (delayMs) => client.sleep(delayMs),
  };
  for (const operation of operations) {
    await bursts.pause(sequence, operation.thinkMs);
    if (world.nowMs >= endMs) break;
    const shaped = bursts.shaped(sequence, operation);
    const failure = await client.run(shaped);
    if (failure !== undefined) violations.push(...judgeFailure(plan, shaped, failure));
  }
  return violations;
}
