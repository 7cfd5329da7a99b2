import type { ClientTransport } from '@kv/client';
import type { Finding } from '@kv/doctor';
import type { NodeComposition } from '@kv/node';

import type { Announcement } from '../history/loss-monitor.js';
import type { ProfileName } from '../plan/profiles.js';
import type { RunCheckerName } from '../runner/run-violation.js';
import type { Replacement } from './seams.js';

/** A plausible mistake that is planted on purpose, to prove that a checker finds it. */
export interface DeliberateBug {
  readonly name: string;
  /** A sentence that says what goes wrong. */
  readonly breaks: string;
  /** The name of the rule in docs/internals/PROTOCOL.md that the bug breaks. */
  readonly rule: string;
  /** The checker that must object. Another checker's objection, or a timeout, is not enough. */
  readonly checker: RunCheckerName;
  /** A search tries the seeds of this profile. By default it takes that of the stored seed, or else all in turn. */
  readonly profile?: ProfileName;
  /** Is called for each start of a node, so that a bug can keep state. */
  readonly composition: () => NodeComposition;
  /** With replacements, the run takes place in a changed copy of the build. */
  readonly replacements?: readonly Replacement[] | undefined;
  /** Wraps the transport of each client. */
  readonly clientTransport?: (transport: ClientTransport) => ClientTransport;
  /** Makes every disk report syncs that it did not do. */
  readonly disksLie?: boolean;
  /** Changes each finding of `kv doctor`. */
  readonly finding?: (finding: Finding) => Finding;
  /** Changes the losses that `kv recover` announces. */
  readonly announcement?: (announcement: Announcement) => Announcement;
}
