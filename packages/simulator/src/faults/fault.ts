import type { Machine } from '../machines/machine.js';
import type { SimulatedCluster } from '../machines/simulated-cluster.js';
import type { PlannedFault } from '../plan/plan.js';
import type { BurstCall } from '../runner/bursts.js';
import type { World } from '../world/world.js';
import type { StepDelays } from './step-delays.js';

/** The parts of a simulation that a fault can act on. */
export interface FaultSurroundings extends SimulatedCluster {
  readonly stepDelays: StepDelays;
  readonly world: World;
  /**
   * Returns whether this machine's disk may lose data now. The guarantees cover the loss of N - W disks of a
   * partition. Any machine may own any partition, so only one doubtful replica in the whole cluster is sure
   * to stay within them. No loss is inflicted while an earlier one is not yet rebuilt.
   */
  mayLoseData(machine: Machine): boolean;
  /**
   * Whether the cluster may have fewer than three copies at times. If so, disks lose data only in a staged
   * loss of a majority.
   */
  readonly hasSingleCopies: boolean;
  /** Makes clients send their operations quickly for this long. */
  burst(forMs: number, call?: BurstCall): void;
}

/** Ends a fault. */
export type Undo = () => void | Promise<void>;

/** Begins a fault. Returns undefined if the fault is not possible now, and then it is not counted. */
export type Inflict = (
  fault: PlannedFault,
  surroundings: FaultSurroundings,
) => Undo | undefined | Promise<Undo | undefined>;

export const nothingToUndo: Undo = () => undefined;

export function targetOf(fault: PlannedFault, { machines }: FaultSurroundings): Machine {
  return machines[fault.target % machines.length]!;
}

/** Returns a machine other than the fault's target. */
export function otherOf(fault: PlannedFault, { machines }: FaultSurroundings): Machine {
  const target = fault.target % machines.length;
  return machines[(target + 1 + (fault.other % (machines.length - 1))) % machines.length]!;
}
