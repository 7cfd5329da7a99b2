/**
 * The places that exist only so that the simulator can plant a bug. In production a seam decides nothing: it hands on what its caller has found
 * out, or returns true. Seams travel in the same object as the decisions, but are always called as `seams.name(…)`.
 */
import type { Version } from '@kv/hlc';

import type { UpdateRequest, UpdateResult } from '../coordinator/updates/update.js';

export interface Seams {
  /** Rule 26: the version of the entry that an update makes. */
  readonly updateVersion: (stamps: { readonly version: Version; readonly ballot: Version }) => Version;
  /** Rule 27: whether the last state of a ballot is written. */
  readonly writesState: (facts: { readonly isChanged: boolean }) => boolean;
  /** Rules 31 and 61: whether a batch remembers the change that it sends under this stamp as a try. */
  readonly remembersTry: (stamp: Version) => boolean;
  /** Rule 31: whether the functions run on a base that comes from none of the batch's tries. */
  readonly runsAgain: (facts: { readonly isInDoubt: boolean }) => boolean;
  /** Rule 31: whether an update that failed at one owner may be forwarded to the next. */
  readonly forwardsAgain: (facts: { readonly isTraceless: boolean }) => boolean;
  /** Rules 50 to 53: each step of a transaction is submitted as it is, once. */
  readonly runStep: (
    step: UpdateRequest,
    submit: (step: UpdateRequest) => Promise<UpdateResult>,
  ) => Promise<UpdateResult>;
}

export const soundSeams: Seams = {
  updateVersion: ({ version }) => version,
  writesState: () => true,
  remembersTry: () => true,
  runsAgain: ({ isInDoubt }) => !isInDoubt,
  forwardsAgain: ({ isTraceless }) => isTraceless,
  runStep: (step, submit) => submit(step),
};
