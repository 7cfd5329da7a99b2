import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/**
 * Returns every file that `.gitignore` does not exclude, committed or not. It lists them with an empty temporary repository, because a
 * source archive has no repository of its own and may lie inside another project's.
 *
 * @param {string} root
 * @returns {string[]} paths from the root
 */
export function projectFiles(root) {
  const empty = mkdtempSync(join(tmpdir(), 'kv-files-'));
  const git = (...words) =>
    execFileSync('git', [`--git-dir=${empty}`, '--work-tree=.', ...words], { cwd: root, encoding: 'utf8' });
  try {
    git('init', '--quiet');
    return git('ls-files', '-z', '--others', '--exclude-standard').split('\0').slice(0, -1);
  } finally {
    rmSync(empty, { recursive: true });
  }
}
