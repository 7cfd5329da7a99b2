import { execFile, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { expect, it } from '@jest/globals';

const main = join(import.meta.dirname, '../dist/failover/main.js');
const needs = 'ip link && redis-server --version';
const canRun = spawnSync('unshare', ['--map-root-user', '--net', 'sh', '-c', needs]).status === 0;

(canRun ? it : it.skip)(
  'the failover benchmark finds the writes that a cut-off Redis primary loses, and none of kv (needs user namespaces)',
  async () => {
    const words = ['--systems', 'kv,redis', '--faults', 'cut-off', '--runs', '1', '--seconds', '20'];
    const { stdout } = await promisify(execFile)(process.execPath, [main, ...words]);
    const audit = stdout.slice(stdout.indexOf('acknowledged writes')).replaceAll(/ +/g, ' ');
    expect(audit).toContain('| cut-off: kv | 0 | 0 |');
    expect(audit).toMatch(/cut-off: redis \| [1-9]/);
  },
  300_000,
);
