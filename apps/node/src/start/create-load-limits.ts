import { BallotLimit } from '../load/ballot-limit.js';
import { WorkLimit } from '../load/work-limit.js';
import type { NodePorts } from '../ports.js';
import type { Clocks, NodeParts } from '../server/parts.js';
import type { NodeComposition } from '../simulator-hooks.js';

export function createLoadLimits(
  ports: NodePorts,
  { instantClock, hlc }: Clocks,
  { workLimitMin }: NodeComposition,
): Pick<NodeParts, 'workLimit' | 'ballotLimit'> {
  return {
    workLimit: new WorkLimit({ ...ports, clock: instantClock }, workLimitMin),
    ballotLimit: new BallotLimit({ ...ports, isRaisingCeiling: () => hlc.ceilingDue() !== undefined }),
  };
}
