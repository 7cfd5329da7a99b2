import { type AdmissionEffect, type AdmissionInput, createAdmissionCore } from '../../src/index.js';

/**
 * Plays admissions in scenario files:
 *
 *     admission among 3, incarnation 1[, admitted before]
 *     b accepts | b accepts, confirmed | b accepts, confirmed, starting | b is silent | b remembers incarnation 1: outdated
 *     began incarnation 2
 */
export type AdmissionPlayer = (event: string) => string[];

export function beginAdmission(event: string): { player: AdmissionPlayer; decided: string[] } | undefined {
  const admission = /^admission among (\d), incarnation (\d)(, admitted before)?$/.exec(event);
  if (admission === null) return undefined;
  let incarnation = Number(admission[2]);
  const admittedBefore = admission[3] === undefined ? 0 : incarnation;
  const peers = Array.from({ length: Number(admission[1]) - 1 }, (_, index) => index + 2);
  const core = createAdmissionCore({ voters: () => ({ peers, hasSelf: true }), incarnation, admittedBefore });
  const player = (next: string): string[] => {
    const input = admissionInput(next, incarnation);
    if (input.kind === 'begun') incarnation = input.incarnation;
    return core.step(input).map(tellAdmission);
  };
  return { player, decided: core.step({ kind: 'start' }).map(tellAdmission) };
}

function admissionInput(event: string, shown: number): AdmissionInput {
  const began = /^began incarnation (\d)$/.exec(event);
  if (began !== null) return { kind: 'begun', incarnation: Number(began[1]) };
  const silent = /^([a-z]) is silent$/.exec(event);
  if (silent !== null) return { kind: 'probed', peer: numberOf(silent[1]!) };
  const accepts = /^([a-z]) accepts(, confirmed)?(, starting)?$/.exec(event);
  if (accepts !== null) {
    const confirmed = accepts[2] !== undefined;
    const counts = confirmed && accepts[3] === undefined;
    const by = numberOf(accepts[1]!);
    return { kind: 'judged', by, shown, verdict: 'accepted', remembered: shown, confirmed, counts };
  }
  const outdated = /^([a-z]) remembers incarnation (\d): outdated$/.exec(event);
  if (outdated === null) throw new Error(`no such event: ${event}`);
  const remembered = Number(outdated[2]);
  const by = numberOf(outdated[1]!);
  return { kind: 'judged', by, shown, verdict: 'outdated', remembered, confirmed: true, counts: true };
}

function tellAdmission(effect: AdmissionEffect): string {
  switch (effect.kind) {
    case 'begin-incarnation':
      return `a loss: mark everything suspect, begin incarnation ${effect.incarnation}`;
    case 'admit':
      return `admitted with incarnation ${effect.incarnation}`;
  }
}

function numberOf(name: string): number {
  return name.charCodeAt(0) - 96;
}
