/** Earlier releases had these parts of `kv import` at `@kv/cli/import`. This entry point is internal, and its exports may change. */
export {
  createOutput,
  createProgress,
  formatBytes,
  formatTable,
  type ImportCounts,
  importRecords,
  LockSurvey,
  messageOf,
  printable,
  sentenceOf,
  type StoredRecord,
  type StoreRecord,
} from '@kv/cli-core';
export type { CliIo } from './io.js';
export { systemIo } from './system-io.js';
