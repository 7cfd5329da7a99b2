// Histories and their recorders.
export type {
  Acknowledgement,
  Appended,
  Evidence,
  FinalRecord,
  FinalState,
  Drift,
  History,
  Operation,
  PreviousReport,
  ReadAnswer,
  ReadOperation,
  Scan,
  ScannedEntry,
  ScannedRange,
  Stamp,
  WriteOperation,
} from './history.js';
export type { Level, Outcome, Version } from './basic-types.js';
export {
  createHistoryRecorder,
  type HistoryRecorder,
  type HistoryRecorderOptions,
  type ReadStart,
  type RecordedRead,
  type RecordedScan,
  type RecordedWrite,
  type RecorderClock,
  type WriteStart,
} from './history-recorder.js';
export type {
  KeyState,
  LockOperation,
  Try,
  UpdateAnswer,
  UpdateOperation,
  UpdateRequest,
} from './updates/update-history.js';
export type { LockStart, RecordedLock, RecordedUpdate, UpdateStart } from './updates/update-recorder.js';
export type {
  WatchedChange,
  WatchedEvent,
  WatchedKeys,
  WatchedMark,
  WatchHistory,
} from './watches/watch-history.js';
export type { RecordedWatch, WatchStart } from './watches/watch-recorder.js';

// Checkers and verdicts.
export { check, type CheckOptions } from './check.js';
export {
  type CheckerFigures,
  type CheckerName,
  checkerNames,
  plainCheckerNames,
  type RegisterFigures,
  type Verdict,
  type Violation,
} from './verdict.js';
export type { SerialOperation, SerialRead, SerialWrite } from './transactions/serial-history.js';
export { checkSerialOrder, type SerialOptions } from './transactions/serial-order.js';
export { checkExport, type FinishedExport } from './transactions/exports.js';
export { checkIncrements, countersOf, withSumsAsPuts } from './transactions/increments.js';
export { erasOf, type Loss } from './eras.js';
export { type HistoryFigures, measureHistory } from './measure.js';
export { describeOperation } from './describe-operation.js';
export { describeLock, describeUpdate } from './updates/describe-update.js';

// Short histories of one register, judged by search.
export { isLinearizable, isLinearizableByAllOrders, refereeOperationsMax } from './referee.js';

// Generators of valid histories, corrupted histories and short arbitrary ones, to test the checkers with.
export { generateHistory, type GenerateOptions } from './generator/generate-history.js';
export { corruptHistory, type Corruption } from './generator/corrupt-history.js';
export { generateRegister, type RegisterOptions } from './generator/generate-register.js';
