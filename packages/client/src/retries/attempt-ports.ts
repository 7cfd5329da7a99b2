import type { BackPressure } from '../batching/back-pressure.js';
import type { BusyPoll } from '../batching/busy-poll.js';
import type { EndpointPool } from '../discovery/endpoint-pool.js';
import type { Contact } from '../health/member.js';
import type { NodeChecks } from '../health/node-checks.js';
import type { KeyOrder } from '../ordering/key-order.js';
import type { SystemPorts } from '../ports.js';
import type { Router } from '../routing/router.js';
import type { TwoOwners } from '../routing/two-owners.js';
import type { Latencies } from './latencies.js';
import type { Overload } from './overload.js';
import type { Schedule, Scheduled } from './schedule.js';
import type { TimestampBounds } from './timestamp-bounds.js';

/** The parts of a client that choose nodes and reach them. */
export interface RoutingPorts extends SystemPorts {
  readonly endpoints: EndpointPool;
  readonly checks: NodeChecks;
  readonly router: Router;
  readonly keyOrder: KeyOrder;
  readonly busyPoll: BusyPoll;
  readonly twoOwners: TwoOwners;
  readonly timestamps: TimestampBounds;
}

/** The parts that all operations of a client share. */
export interface AttemptPorts extends RoutingPorts {
  readonly schedule: Schedule<Scheduled>;
  readonly latencies: Latencies;
  readonly overload: Overload;
  readonly backPressure: BackPressure;
  readonly nearStalls: { expectAnswer(contact: Contact): void };
  readonly nextUpdateId: () => Buffer;
  /** Called when an operation of this size has left the schedule. */
  readonly onOver: (bytes: number) => void;
}
