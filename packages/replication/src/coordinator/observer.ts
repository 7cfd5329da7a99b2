import type { Version } from '@kv/hlc';

import type { KeyState, UpdateRequest } from './updates/update.js';

/** For histories: what a coordinator did that no client sees. Called before any of it leaves the process. */
export interface CoordinatorObserver {
  sending?(event: SendingEvent): void;
  trying?(event: TryingEvent): void;
}

/** A batch of updates is about to send a changed record. Only the last change is in it. */
export interface TryingEvent {
  readonly key: Uint8Array;
  readonly ballot: Version;
  /** After its expiry was judged. */
  readonly base: KeyState;
  readonly changes: readonly { readonly request: UpdateRequest; readonly after: KeyState }[];
}

/** A write is about to be sent as this version. */
export interface SendingEvent {
  readonly key: Uint8Array;
  readonly operationId: Uint8Array | undefined;
  readonly version: Version;
  /** 1, or 2 after a conflict; `reserved`: it brought the version. */
  readonly round: number | 'reserved';
}
