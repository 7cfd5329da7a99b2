// These store the records.
export {
  countsFor,
  finishedRecords,
  type ImportCounts,
  importRecords,
  type StoreRecord,
  textOfCounts,
} from './import-records.js';
export { LockSurvey } from './lock-survey.js';
export { type MemberStatus, memberStatuses } from './member-statuses.js';
export type { ExportMarks, ImportIo, RecordLine, StoredRecord } from './ports.js';
export { evictionShare, indexBytesPerKey, memoryBytesOf } from './record-memory.js';
export { systemImportIo } from './system-io.adapter.js';

// These write to a terminal. The other commands of the CLI use them too.
export { formatBytes, messageOf } from '@kv/doctor';
export { base64Of, printable, textOf } from './bytes.js';
export { BrokenPipeError, sentenceOf } from './errors.js';
export { createOutput, escapedLines, type Output } from './output.js';
export { createProgress, type Progress, type ProgressState } from './progress.js';
export { formatTable } from './table.js';

// This checks a command line.
export { refuseSecondSelectors } from './key-selectors.js';
