import { expect, it } from '@jest/globals';

import { eventually } from './eventually.js';
import { isInHistory, lastRelease, loadReleased, releases, releasesSince } from './released.js';
import { kvEnvironment, runKv, startCommand, startKv } from './run-command.js';
import { createStage } from './stage.js';
import { startAgain } from './start-again.js';
import { expectOneMomentOfTransfers, transferDuring } from './transferring.js';
import { entriesUnder } from './watching.js';

/** The part of `kv backup list --json` that the test reads. */
interface Listing {
  readonly exports: readonly { readonly keys?: number }[];
  readonly spans: readonly { readonly to: string }[];
}

const stage = createStage();

// Only a label tells the number of keys. Release 0.8 stored neither labels nor the span of --keep.
(isInHistory(releases['0.8']) ? it : it.skip).each([
  { version: '0.8', commit: releases['0.8'], keeps: 'for 7 days', keys: undefined },
  ...releasesSince('0.9').map((release) => ({ ...release, keeps: 'for 30 days', keys: 1 })),
])(
  'lists and restores what kv backup of release $version has stored, and adds a backup that is kept $keeps (needs the git history)',
  async ({ commit, keeps, keys }) => {
    const { cliMain } = await loadReleased(commit);
    const { endpoints } = await stage.cluster();
    const client = stage.client(endpoints);
    const options = { env: kvEnvironment(endpoints, {}) };
    const destination = await stage.directory();
    const list = async (): Promise<Listing> => {
      const { stdout } = await runKv(['backup', 'list', destination, '--json'], options);
      return stdout === '' ? { exports: [], spans: [] } : (JSON.parse(stdout) as Listing);
    };
    const isRestorable = async (atMs: number) => (await list()).spans.some(({ to }) => Date.parse(to) > atMs);

    await client.put('early', 'in the base');
    const words = ['backup', destination, '--follow', '--keep', '30d'];
    const follower = startCommand(process.execPath, [cliMain, ...words], options);
    stage.atEnd(() => follower.child.kill('SIGKILL'));
    await eventually('the base and its export are stored', async () => (await list()).exports.length > 0);
    await client.put('late', 'in the changes');
    const writtenMs = Date.now();
    await eventually('the change is stored', () => isRestorable(writtenMs + 1_000));
    follower.child.kill('SIGTERM');
    await follower.outcome;
    expect((await list()).exports.map((each) => each.keys)).toEqual([keys]);

    await client.deleteMany(['early', 'late']);
    expect(await runKv(['import', destination], options)).toMatchObject({ exitCode: 0 });
    expect(await client.getMany(['early', 'late'])).toEqual(['in the base', 'in the changes']);
    expect(await runKv(['backup', destination], options)).toMatchObject({
      exitCode: 0,
      stdout: expect.stringContaining(`keeps the backups ${keeps}`),
    });
  },
  300_000,
);

(isInHistory(lastRelease) ? it : it.skip)(
  'restores whole transactions that were backed up beside a node of the last release (needs the git history)',
  async () => {
    const released = await loadReleased(lastRelease);
    const { nodes, endpoints } = await stage.cluster();
    const client = stage.client(endpoints);
    const peers = `--peers=${nodes.map(({ id, address }) => `${id}@${address}`).join()}`;
    const older = released.cluster.createLocalNode({ ...nodes[2]!, arguments: [peers] });
    stage.atEnd(() => older.kill());
    await nodes[2]!.stop();
    await startAgain([older], [client]);
    const destination = await stage.directory();
    const options = { env: kvEnvironment(endpoints, {}) };

    await transferDuring([client], 'bank', async (transfers) => {
      const follower = startKv(['backup', destination, '--follow'], options);
      stage.atEnd(() => follower.child.kill('SIGKILL'));
      await eventually('a whole state is stored', async () =>
        (await runKv(['backup', 'list', destination], options)).stdout.includes('whole '),
      );
      await transfers.progress();
      follower.child.kill('SIGTERM');
      await follower.outcome;
    });

    await client.clear({ prefix: 'bank/' });
    expect(await runKv(['import', destination], options)).toMatchObject({ exitCode: 0 });
    const entries = Object.entries(await entriesUnder(client, 'bank/'));
    expectOneMomentOfTransfers(
      entries.map(([key, value]) => ({ key, value })),
      0,
    );
    const rolledBack = startCommand(process.execPath, [released.cliMain, 'import', destination], options);
    expect(await rolledBack.outcome).toMatchObject({ exitCode: 0 });
  },
  300_000,
);
