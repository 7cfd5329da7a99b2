import { createRequire } from 'node:module';

/**
 * Runs npm or pnpm, which are batch files on Windows, and throws if it fails. The library is loaded late, because a fresh clone
 * lacks it.
 *
 * @param {string} command
 * @param {string[]} words
 * @param {import('node:child_process').SpawnSyncOptions} options
 */
export function runTool(command, words, options) {
  const { spawnSync } = createRequire(import.meta.url)('cross-spawn');
  const { status, error, output } = spawnSync(command, words, options);
  if (status !== 0) throw error ?? new Error(`${command} ${words[0]} failed\n${output.join('')}`);
}
