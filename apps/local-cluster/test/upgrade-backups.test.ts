import { expect, it } from '@jest/globals';

import { eventually } from './eventually.js';
import { eighthRelease, isInHistory, loadReleased } from './released.js';
import { kvEnvironment, runKv, startCommand } from './run-command.js';
import { createStage } from './stage.js';

const stage = createStage();

(isInHistory(eighthRelease) ? it : it.skip)(
  'restores the changes that kv backup of release 0.8 has stored, and adds a backup to them (needs the git history)',
  async () => {
    const { cliMain } = await loadReleased(eighthRelease);
    const { endpoints } = await stage.cluster();
    const client = stage.client(endpoints);
    const options = { env: kvEnvironment(endpoints, {}) };
    const destination = await stage.directory();
    const isRestorable = async (atMs: number) => {
      const { stdout } = await runKv(['backup', 'list', destination, '--json'], options);
      const { spans = [] } = JSON.parse(stdout || '{}') as { spans?: { to: string }[] };
      return spans.some(({ to }) => Date.parse(to) > atMs);
    };

    await client.put('early', 'in the base');
    const follower = startCommand(process.execPath, [cliMain, 'backup', destination, '--follow'], options);
    stage.atEnd(() => follower.child.kill('SIGKILL'));
    await eventually('the base is stored', () => isRestorable(0));
    await client.put('late', 'in the changes');
    const writtenMs = Date.now();
    await eventually('the change is stored', () => isRestorable(writtenMs + 1_000));
    follower.child.kill('SIGTERM');
    await follower.outcome;

    await client.deleteMany(['early', 'late']);
    expect(await runKv(['import', destination], options)).toMatchObject({ exitCode: 0 });
    expect(await client.getMany(['early', 'late'])).toEqual(['in the base', 'in the changes']);
    expect(await runKv(['backup', destination], options)).toMatchObject({ exitCode: 0 });
  },
  300_000,
);
