export { Backlog } from './backlog.js';
export type {
  GoneEvent,
  PutEvent,
  StaleEvent,
  StoredEvent,
  SyncedEvent,
  UnreadableEvent,
  WatchEvent,
} from './events.js';
export { type KeyName, keyNamed, nameOf } from './key-name.js';
export { backlogBytesMax } from './limits.js';
export { type KeySelector, SelectorIndex, selectorName } from './selector-index.js';
export { VersionTable } from './version-table.js';
export { decodedEvent, type EventDecoders, type Watch, watchOf } from './watch.js';
export {
  type CheckedWatch,
  checkedSelector,
  checkedWatch,
  type KeyEncoders,
  type WatchedKeys,
  type WatchOptions,
} from './watch-options.js';
export { WatchedCopy, type WatchedEntry, type WatchPage } from './watched-copy.js';
