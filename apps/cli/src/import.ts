/** The parts of `kv import` that `kv-redis import` shares. This entry point is internal, and its exports may change. */
export { type ImportCounts, importRecords, type StoreRecord } from './records/import-records.js';
export { LockSurvey } from './records/lock-survey.js';
export { createProgress } from './records/progress.js';
export { printable } from './bytes.js';
export { messageOf, sentenceOf } from './errors.js';
export type { CliIo } from './io.js';
export type { StoredRecord } from './record-line.js';
export { systemIo } from './system-io.js';
export { formatBytes } from './terminal/format.js';
export { createOutput } from './terminal/output.js';
export { formatTable } from './terminal/table.js';
