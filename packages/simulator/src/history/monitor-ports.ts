import type { Machine } from '../machines/machine.js';
import type { EvidenceCheckerName } from '../runner/run-violation.js';

/** Lets a checker inspect the machines during a run, and report violations. */
export interface MonitorPorts {
  readonly machines: readonly Machine[];
  object(checker: EvidenceCheckerName, key: string | undefined, message: string): void;
}
