/** Every limit of this package, with its reason. */

/** Bytes of a key: it is hashed, compared and logged with every operation. */
export const keyBytesMax = 1024;

/** Bytes of a value: a value is copied whole, so a larger one would stall the event loop of every replica. */
export const valueBytesMax = 1024 * 1024;

/** Milliseconds of a time to live: about 285 years. Keeps timestamp + ttl an exact integer. */
export const ttlMsMax = 2 ** 43;

export const operationIdBytes = 16;

/**
 * Rounds of one read. It begins again when a replica's clock has passed an expiry or a floor refused a write-back: both
 * happen once in a lifetime of a record, so more than this is a defect, and no reason to ask for ever.
 */
export const readRoundsMax = 5;

/** Records of one page of a scan, asked of one replica. */
export const scanPageRecordsMax = 512;

/** Bytes of one such page, unless a single record is larger. */
export const scanPageBytesMax = 256 * 1024;

/** Pages of scans and ranges that a node fetches at once, each of up to 1 MiB from each owner. Others wait for their turn. */
export const pagesMax = 32;

/** The same for one connection: twice what one scan fetches ahead. */
export const clientPagesMax = 16;

/** Records that all scans of a node hold before their readers ask for them; beyond it scans fetch one page at a time. */
export const readAheadBytesMax = 64 * 1024 * 1024;

/** Records of one page of a range of keys, asked of one replica: a millisecond of its work. */
export const rangePageRecordsMax = 2_048;

/** As many at least, where fewer are wanted: some may be deleted. */
export const rangePageRecordsFirst = 16;

/**
 * A clock's time is durable whenever it is this much ahead of what was durable, milliseconds: so late may a member be that was
 * stopped while its clock was put back. Members wait that long for their clocks in any case.
 */
export const rememberedEveryMs = 5_000;

/**
 * Where a record was seen expired, that time and so much more is durable, milliseconds: records that expire one after the
 * other cost a few syncs a second, and a restart waits no longer for its clock.
 */
export const expiryAheadMs = 250;

/** Pages in key order that a scan reads and sorts by partition; what has more is read partition by partition. */
export const sortedScanPagesMax = 16;

/** Likewise their records: so many where all are wanted, … */
export const sortedScanRecordsMax = 32_768;

/** … and so many at least. */
export const sortedScanRecordsMin = 256;

/** Partitions whose digests are asked for in one question: some 160 bytes each in the reply. */
export const digestsPerQuestionMax = 1_024;

/** Partitions that anti-entropy compares in one question: about a millisecond's work for both sides. */
export const partitionsComparedAtOnce = 128;

/** Those that differed are looked at again in smaller groups, just before their exchange: another member may have mended them. */
export const partitionsExchangedAtOnce = 16;

/** Beside clients, work that is not urgent rests so many times as long as it worked, … */
export const yieldFactor = 4;

/** … but keeps this rate: the time of a small piece is nearly all waiting. */
export const yieldBytesPerSecondMin = 512 * 1024;

/** Of one rest: a change without progress is given up. */
export const yieldMsMax = 100;

/** Partitions being rebuilt at a time. */
export const rebuildsMax = 256;

/** Operations of one batch: as many as one message between nodes holds. */
export const batchOperationsMax = 1_024;

/** Bytes of their keys and values, unless a single one is larger: a message between nodes holds twice as many. */
export const batchBytesMax = 1024 * 1024;

/** Another owner is asked first after it was given so many operations. One at a time finds it warm, and work spreads all the same. */
export const ownerTurnOperations = 128;

/** Writes of no more than so many keys ask a quorum at first if nothing else is under way: messages cost more than they carry, … */
export const fewOperations = 16;

/** … and of no more bytes of keys and values. */
export const fewBytes = 32 * 1024;

/** Owners that a quorum did not need are given its records so many milliseconds later, those of many writes at once. */
export const deferredSoonMs = 5;

/**
 * The same for records of ONE, and for those that a client gave to a quorum by itself. A process that is woken takes more from those
 * for whom somebody waits than these copies, which no promise needs, are worth sooner. Reads by other nodes would look twice
 * meanwhile, but seldom are of such records.
 */
export const deferredLaterMs = 20;

/**
 * Reads that are repeated at ALL to compare the owners whom they did not need. What a replica missed while it was away is repaired as
 * it is read, as long as few read; where many do this is about a hundredth of the work.
 */
export const comparisonsPerSecond = 100;

/** So many milliseconds after the reads, many at once, … */
export const comparisonDelayMs = 5;

/** … and for so long: an owner that hangs is compared another time. */
export const comparisonTimeoutMs = 250;

/** A record keeps its value for so long after it expired: clocks in order differ by less (rule 16). */
export const expiredValuesKeptMs = 1_000;

/** Between two looks for records that expired. */
export const expiredValuesIntervalMs = 1_000;

/** A floor that is younger by a member's own clock is not taken over: clocks in order differ by as much (rule 18). */
export const purgeFloorAgeMsMin = 500;

/** How often a member looks whether a purge round is due. */
export const purgeLooksPerInterval = 4;

/** A round looks at each record twice. With this rest between rounds, 40 s for a million, that takes about 2 % of a core. */
export const purgeRestMsPerRecord = 0.04;

/** Records of one comparison of two copies: a millisecond of work. A copy with more than twice as many there is read whole. */
export const comparedRecordsMax = 2_048;

/** What a compared record counts for in the background's pace, though hardly anything is sent of it. */
export const comparedBytesEach = 64;

/** Records that share a sum in it. Sums and heads together are least where about a hundredth of the records differ. */
export const recordsPerLeaf = 3;

/** Operations of one message whose answers may carry a record of 1 MiB: bounds the reply. */
export const recordsReturnedMax = 64;

/** By so much the time of a read may be behind its coordinator's wall clock: half of the drift bound. */
export const staleTimeMsMax = 250;

/**
 * After a promise an owner refuses the ballots of other members for so long, unless its record arrives. It covers a slow sync; and
 * for so long a key waits after its coordinator died in the midst of a ballot.
 */
export const ballotLeaseMs = 500;

/** Of the random pause between two ballots of a batch, which begins at a millisecond and doubles. */
export const ballotPauseMsMax = 64;

/** A promise of this age tells a ticket that its key is being updated (rule 30). */
export const recentPromiseMs = 1_000;

/** On such a key a reserved version lies so far ahead of the clock. It covers a slow way to the client and back, well within the drift bound. */
export const ticketHeadStartMs = 100;

/** It also leaves so many timestamps to the ballots that come before its write, in case they are ahead of the clock too. */
export const ticketGapTimestamps = 512;

/** A read waits so long for the queue of another owner, before it asks the next one. */
export const forwardedReadMs = 250;

/** Keys with open promises that one page names; the page ends at the last of them. */
export const pagePromisesMax = 256;

/** Watches that one node serves at a time. Each holds an HTTP/2 stream and gets a mark every second. A further one is refused at once. */
export const watchesMax = 8_192;

/** Keys that have changed and that one watch has not read yet. Beyond it the call ends, and the client lists again. */
export const notedBytesMax = 16 * 1024 * 1024;

/** The same for all watches of a node together. Beyond it the call of the watch that is furthest behind ends. */
export const allNotedBytesMax = 256 * 1024 * 1024;

/** Keys that have changed at an owner and that a watching node has not fetched yet. Beyond it the watches of that node list again. */
export const unsentNoticeBytesMax = 16 * 1024 * 1024;

/** A key counts for so many bytes more than it has in these sets. */
export const noticeOverheadBytes = 48;

/** A node reads a key for its watches at most once in this time, so a key that changes faster skips states. */
export const watchRestMs = 10;

/** Between two marks of a watch. */
export const markIntervalMs = 1_000;

/** An owner that takes longer to answer a ping ends the calls of the watches that rely on it. */
export const sourceSilenceMsMax = 2_000;

/** A call waits so long at an owner for a notice. Pings find a broken stream sooner. */
export const noticesWaitMs = 10_000;

/** An owner ends a stream of notices that has had no call for so long: five pings. */
export const noticeStreamIdleMs = 5_000;

/** Noted keys that a watch reads at once. It begins with few, since each may have a value of 1 MiB, … */
export const watchReadsFirst = 16;

/** … and doubles them up to this number while their results fit into a page. */
export const watchReadsMax = 512;

/** A watch remembers what it has sent of so many keys, in order not to send it twice. */
export const watchResultsKeptMax = 256;
