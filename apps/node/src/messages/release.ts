import { ruleLevels } from '@kv/replication';

/** The level of this release. `shared-rules.ts` says what each level allows. */
export const rulesKnown = Math.max(...Object.values(ruleLevels));

export interface Release {
  /** The level of a peer's release. Releases without updates tell it only in answers. */
  readonly rules?: number | undefined;
}
