/** Every limit of this package, with its reason. */

const mebibyte = 1024 * 1024;

/** Bytes of a key: the record format has 16 bits for its length. */
export const keyBytesFormatMax = 65_535;

/** Bytes of one record, header included: bounds what a damaged length field can make recovery allocate. */
export const recordBytesMax = 256 * mebibyte;

/** Partitions of an engine: a power of two up to this; each costs a table, and damage is listed by partition. */
export const partitionsMax = 65_536;

/** Partitions of an engine for replication: as many as the ring has by default. */
export const partitionsDefault = 1024;

/** Between syncs at durability `interval`. */
export const durabilityIntervalMsDefault = 100;

/** A minute of lost writes is no interval, it is `os`. */
export const durabilityIntervalMsMax = 60_000;

/** Between checkpoints. */
export const snapshotIntervalMsDefault = 300_000;

/** A day: longer ones belong into the caller's own schedule, with 0 here. */
export const snapshotIntervalMsMax = 86_400_000;

export function isPartitionCount(value: unknown): value is number {
  return (
    typeof value === 'number' &&
    Number.isInteger(value) &&
    value >= 1 &&
    value <= partitionsMax &&
    (value & (value - 1)) === 0
  );
}

/** A log file that reached this is followed by a new one: what opening has to copy of the newest stays short. */
export const logFileBytesMax = 64 * mebibyte;

/** A log file that a run left shorter than this is written anew by the next run, with more in it: so files do not pile up. */
export const shortLogBytesMax = mebibyte;

/** Bytes of one batch, unless a single atomic batch of the caller's is longer: bounds the copy made to write it. */
export const logBatchBytesMax = 8 * mebibyte;

/** Bytes of an atomic batch: its length is a 32-bit field, and it is written in one piece. */
export const atomicBatchBytesMax = 512 * mebibyte;

/** While the disk is full, the log is tried again after this, then after twice as long each time … */
export const diskFullRetryMsMin = 100;

/** … up to this. */
export const diskFullRetryMsMax = 5_000;

/** A checkpoint is taken once the log exceeds this, and … */
export const checkpointLogBytesMin = 256 * mebibyte;

/** … this many times the bytes of live records. */
export const checkpointLogRatio = 3;

/** Opening takes a checkpoint itself if it had to read a log longer than this, and so does who dropped what expired, and … */
export const openedLogBytesMax = 16 * mebibyte;

/** … longer than so many times the bytes of live records: runs that are too short never come to one. */
export const openedLogRatio = 2 * checkpointLogRatio;

/** A replica that drops records replaces large files at so many times their live bytes: a cache's disk is level after two lifetimes. */
export const replicaFilesRatio = 2;

/** After a checkpoint failed, none is tried because of the log's length for so long: each trial costs the disk. */
export const checkpointRetryMs = 60_000;

/** After a slice of a checkpoint that nobody waits for, everybody else goes first for so many times as long as it took, … */
export const backgroundRestRatio = 4;

/** … at most so long. */
export const backgroundRestMsMax = 20;

/** Bytes of records that a checkpoint copies before it lets others have their turn. */
export const checkpointSliceBytes = 256 * 1024;

/** A checkpoint is synced in steps of this size: the log's next sync waits until the disk has taken a step. */
export const checkpointUnsyncedBytesMax = 4 * mebibyte;

/** When memory is full, expired entries of an embedded store are looked for, but no more often than this. */
export const expiryForRoomMsMin = 1_000;

/** Between two looks for expired entries of an embedded store. */
export const expirySweepMs = 5_000;

/** Dead memory below this share of what records may take is not worth cleaning, … */
export const idleDeadShare = 1 / 2048;

/** … nor is it below this: few keys overwritten without pause would be moved about without pause, and save nothing. */
export const idleDeadBytesMax = 4 * mebibyte;

/** Appended between two looks at whether memory should be cleaned, or a checkpoint taken. */
export const cleaningCheckBytes = 64 * 1024;

/** Versions that an embedded store issues between two readings of the clock, in one turn of the event loop. */
export const stampsPerReading = 64;

/** Received bytes that are copied and verified in one piece; longer ones go record by record. */
export const stagedBytesMax = mebibyte;

/** Share of the available memory that records may take: the rest is for the runtime, copies under way, and others. */
export const memoryShareDefault = 0.6;

/** Above its memory limit a replica takes records that another replica has stored, up to this share of the limit, … */
export const memoryReserveShare = 0.25;

/** … or this much if that is more: replicas that fill up together differ by all writes in flight, however small the limit. */
export const memoryReserveBytesMin = 64 * mebibyte;

/** The other owners refuse puts once those that a full replica has missed come to this share of its memory reserve. */
export const missedReserveShare = 0.25;

/** A refused put counts as missed for up to so long. By then repair has brought it, or no replica has stored it. */
export const missedPutsMs = 60_000;

/** A replica's disk reserve is so many times its live records, which is room for a checkpoint and the deletes before it, … */
export const diskReservePerLiveBytes = 1.25;

/** … and at least this, for the small files. */
export const diskReserveBytesMin = 256 * 1024;

/** A replica keeps up to so much of its disk free for deletes, repairs and small files, once puts have filled the rest. */
export const diskReserveBytesMax = 64 * mebibyte;

/** A checkpoint leaves so much of the reserve to the log, or reads would fail while it is written. */
export const diskReserveKeptBytes = 128 * 1024;

/** Repairs are refused once only this share of the disk reserve is left: it is for deletes, the clock and small files. */
export const diskReserveWithoutRepairsShare = 0.25;

/** Between two tries to win the disk reserve back. */
export const diskReserveRetryMs = 500;

/** The first files of the reserve, … */
export const reserveFileBytesMin = 64 * 1024;

/** … and the longest: below `removedAtOnceBytesMax`, so that the room is there when the file is removed. */
export const reserveFileBytesMax = 4 * mebibyte;

/** On a full disk a checkpoint is taken once it would free this share of the live bytes, … */
export const roomCheckpointDeadShare = 1 / 16;

/** … and at least this. */
export const roomCheckpointDeadBytesMin = 32 * 1024;

/** Partitions of an embedded store: damage costs one of so many parts. */
export const storePartitions = 64;

/** Bytes of a key of an embedded store, unless told otherwise: long keys are mostly values in disguise. */
export const keyBytesMaxDefault = 1024;

/** Bytes of a value of an embedded store, unless told otherwise: a value is written, and held, in one piece. */
export const valueBytesMaxDefault = 16 * mebibyte;

/** What `valueBytesMax` may be raised to: a record's limit, less a longest key and the header. */
export const valueBytesFormatMax = recordBytesMax - mebibyte;

/** A hundred years: beyond it a time to live is a mistake of unit. */
export const ttlMsMax = 3_155_760_000_000;

/** Entries that an asynchronous iteration gives before it lets others have their turn. */
export const entriesPerTurn = 256;

/**
 * Bytes of a batch that are written to a file within the turn, as Redis does with its own: they are only copied into the
 * system's cache, which takes less time than handing them to another thread and hearing back.
 */
export const writtenAtOnceBytesMax = mebibyte / 8;

/** A write that held up the process for longer shows a disk in trouble: … */
export const writtenAtOnceMsMax = 20;

/** … for so long the file is written by another thread alone. */
export const slowDiskMs = 10_000;

/** A file of so many bytes is removed in one go, which takes some milliseconds. */
export const removedAtOnceBytesMax = 8 * mebibyte;

/** Longer ones go in such pieces, or in larger ones where much is to be removed, … */
export const removalStepBytes = 4 * mebibyte;

/** … with such a pause before each. */
export const removalPauseMs = 40;

/** Records that purging looks at in one turn of the event loop: less than a millisecond. */
export const purgeSliceRecords = 2_048;

/** They are fetched ahead so many at a time: more would not stay in the processor's caches. */
export const purgeStepRecords = 256;

/** For the asynchronous function of an embedded `update`. Otherwise one that never returns would hold up all updates of its key. */
export const updateTimeoutMsDefault = 5_000;

/** The longest delay that a timer of Node.js takes. */
export const updateTimeoutMsMax = 2 ** 31 - 1;

/** Between two `synced` events of an embedded watch, as in a cluster. */
export const watchMarkIntervalMs = 1_000;

/** Keys that have changed and that an embedded watch has not read yet. Beyond it the watch reports `stale`, and lists again. */
export const watchNotedBytesMax = 16 * mebibyte;

/** A noted key counts for so many bytes more than it has, which is about what its string and its place in a map take. */
export const watchNotedOverheadBytes = 48;

/** Keys and values that a watch copies at a time, and holds until its reader has taken them. One entry may be larger. */
export const watchPageBytesMax = mebibyte;

/** Keys of such a page. A watch reads one page in a turn of the event loop, so with fewer it would not keep up with large batches. */
export const watchPageKeysMax = 4_096;
