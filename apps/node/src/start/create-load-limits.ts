import { BallotLimit, type BallotLimitPorts } from '../load/ballot-limit.js';
import { WorkLimit } from '../load/work-limit.js';
import type { NodePorts } from '../ports.js';
import type { Clocks, NodeParts } from '../server/parts.js';
import type { NodeComposition } from '../simulator-hooks.js';

export function createLoadLimits(
  ports: NodePorts,
  { instantClock, hlc, travelMs }: Clocks & Pick<BallotLimitPorts, 'travelMs'>,
  { workLimitMin }: NodeComposition,
): Pick<NodeParts, 'workLimit' | 'ballotLimit'> {
  const isRaisingCeiling = (): boolean => hlc.ceilingDue() !== undefined && hlc.current() > hlc.ceiling();
  return {
    workLimit: new WorkLimit({ ...ports, clock: instantClock }, workLimitMin),
    ballotLimit: new BallotLimit({ ...ports, isRaisingCeiling, travelMs }),
  };
}
