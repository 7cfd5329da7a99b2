import { expect, it } from '@jest/globals';

import { clientRegressions } from '../comparison/client-regressions.js';
import { deliberateBugs } from './bug-table.js';
import { changedFiles, importWithBug } from './planted-build.adapter.js';

it('every replacement of a deliberate bug matches the build exactly once', () => {
  for (const bug of [...deliberateBugs, ...clientRegressions]) expect(() => changedFiles(bug)).not.toThrow();
});

it.each([
  ['code is gone', 'replication/index.js', 'no such code'],
  ['code occurs several times', 'replication/index.js', 'export'],
  ['file is gone', 'replication/no-such-file.js', 'export'],
] as const)('a replacement whose %s fails, and names the bug and the file', async (_, file, code) => {
  const bug = { ...deliberateBugs[0]!, name: 'stale', replacements: [{ file, code, instead: '' }] };
  await expect(importWithBug(bug, 'index.js')).rejects.toThrow(new RegExp(`the bug stale: .* ${file}`));
});
