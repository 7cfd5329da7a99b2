/** Turns the arguments of `.ci/run release` into checks. A check is a proof or a test file. */
import { filesAt } from '../run/test-files.mjs';
import { releaseTests } from './release-tests.mjs';

const proofs = ['manifests', 'fuzz', 'crash', 'bugs', 'crowds', 'nine', 'against'];
export const releaseFiles = Object.values(releaseTests).flat();

const checksOfPart = new Map([
  ...proofs.map((proof) => [proof, [proof]]),
  ...Object.entries(releaseTests),
  ['tests', releaseFiles],
]);

/** @type {string[]} */
export const releaseParts = [...checksOfPart.keys()];

/**
 * @param {string[]} chosen names parts, files and folders. An empty list chooses everything.
 * @returns {string[]}
 */
export function releaseChecksOf(chosen) {
  if (chosen.length === 0) return [...proofs, ...releaseFiles];
  return chosen.flatMap((word) => checksOfPart.get(word) ?? filesAt(word, releaseFiles));
}
