import type { ResolvedPorts } from '../ports.js';
import type { ClockOffset } from '../store/clock-offset.js';
import type { HiddenKeys } from './hidden-keys.js';

/** What the parts of one gateway's pub/sub have in common. */
export interface Context extends ResolvedPorts {
  /** The gateway draws this name at its start. */
  readonly gateway: string;
  readonly keys: HiddenKeys;
  readonly offset: ClockOffset;
  /** True if messages wait while the cluster's memory or disks are full, as they do through an outage. */
  readonly waitsForRoom: boolean;
  /** Logs a warning even if `warn` would drop it, because another was logged a moment ago. */
  readonly log: ResolvedPorts['warn'];
}
