import { join } from 'node:path';

import { expect, it } from '@jest/globals';

import { isInHistory, lastRelease, loadReleased } from './released.js';
import { cliMain, kvEnvironment, runCommand } from './run-command.js';
import { createStage } from './stage.js';

const stage = createStage();

(isInHistory(lastRelease) ? it : it.skip)(
  "the last release imports today's plain export, and the other way round (needs the git history)",
  async () => {
    const released = await loadReleased(lastRelease);
    const { endpoints } = await stage.cluster({ nodes: 1 });
    const client = stage.client(endpoints);
    const file = join(await stage.directory(), 'export.ndjson');
    const kv = (main: string, command: string) =>
      runCommand(process.execPath, [main, command, file], { env: kvEnvironment(endpoints, {}) });
    const keys = ['a', 'b', 'c'];
    await client.putMany(keys.map((key) => [key, key] as const));

    for (const [exporter, importer] of [
      [cliMain, released.cliMain],
      [released.cliMain, cliMain],
    ] as const) {
      expect(await kv(exporter, 'export')).toMatchObject({ exitCode: 0 });
      await client.deleteMany(keys);
      expect(await kv(importer, 'import')).toMatchObject({ exitCode: 0 });
      expect(await client.getMany(keys)).toEqual(keys);
    }
  },
  300_000,
);
