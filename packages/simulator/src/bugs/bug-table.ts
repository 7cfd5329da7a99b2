import { atomicReadBugs } from './atomic-read-bugs.js';
import { availabilityBugs } from './availability-bugs.js';
import { clockBugs } from './clock-bugs.js';
import { commitBugs } from './commit-bugs.js';
import type { DeliberateBug } from './deliberate-bug.js';
import { durabilityBugs } from './durability-bugs.js';
import { evictionBugs } from './eviction-bugs.js';
import { exportBugs } from './export-bugs.js';
import { fastPathBugs } from './fast-path-bugs.js';
import { groupBugs } from './group-bugs.js';
import { stallBugs } from './stall-bugs.js';
import { importBugs } from './import-bugs.js';
import { incrementBugs } from './increment-bugs.js';
import { lockBugs } from './lock-bugs.js';
import { memberBugs } from './member-bugs.js';
import { mergingBugs } from './merging-bugs.js';
import { promiseBugs } from './promise-bugs.js';
import { purgeBugs } from './purge-bugs.js';
import { queueBugs } from './queue-bugs.js';
import { readBugs } from './read-bugs.js';
import { rebuildBugs } from './rebuild-bugs.js';
import { receiptBugs } from './receipt-bugs.js';
import { retryBugs } from './retry-bugs.js';
import { roomBugs } from './room-bugs.js';
import { ticketBugs } from './ticket-bugs.js';
import { transactionBugs } from './transaction-bugs.js';
import { updateBugs } from './update-bugs.js';
import { watchBugs } from './watch-bugs.js';
import { wayOutBugs } from './way-out-bugs.js';
import { wholeMarkBugs } from './whole-mark-bugs.js';
import { writeBugs } from './write-bugs.js';
import { zoneBugs } from './zone-bugs.js';

/**
 * All deliberate bugs. If a checker misses one, that shows a gap in the checker or in what the plans draw.
 */
export const deliberateBugs: readonly DeliberateBug[] = [
  ...writeBugs,
  ...readBugs,
  ...retryBugs,
  ...durabilityBugs,
  ...rebuildBugs,
  ...availabilityBugs,
  ...clockBugs,
  ...purgeBugs,
  ...memberBugs,
  ...wayOutBugs,
  ...updateBugs,
  ...promiseBugs,
  ...watchBugs,
  ...transactionBugs,
  ...commitBugs,
  ...mergingBugs,
  ...incrementBugs,
  ...receiptBugs,
  ...atomicReadBugs,
  ...evictionBugs,
  ...exportBugs,
  ...ticketBugs,
  ...zoneBugs,
  ...importBugs,
  ...wholeMarkBugs,
  ...lockBugs,
  ...queueBugs,
  ...groupBugs,
  ...stallBugs,
  ...roomBugs,
  ...fastPathBugs,
];

export function bugNamed(name: string): DeliberateBug | undefined {
  return deliberateBugs.find((bug) => bug.name === name);
}
