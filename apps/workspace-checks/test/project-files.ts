import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export const workspace = join(import.meta.dirname, '../../..');

/**
 * Returns every file that `.gitignore` does not exclude, committed or not. It lists them with an empty temporary repository, because a
 * source archive has no repository of its own and may lie inside another project's.
 */
export function projectFiles(): string[] {
  const empty = mkdtempSync(join(tmpdir(), 'kv-files-'));
  const git = (...words: string[]): string =>
    execFileSync('git', [`--git-dir=${empty}`, '--work-tree=.', ...words], {
      cwd: workspace,
      encoding: 'utf8',
    });
  try {
    git('init', '--quiet');
    return git('ls-files', '-z', '--others', '--exclude-standard').split('\0').slice(0, -1);
  } finally {
    rmSync(empty, { recursive: true });
  }
}
