/** The commands of an operator, on a cluster with mutual TLS and users. */
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';

import { beforeAll, expect, it } from '@jest/globals';
import type { KvClient } from '@kv/client';

import type { LocalNode } from '../src/index.js';
import { eventually } from './eventually.js';
import { recordsIn } from './exporting.js';
import { range } from './in-flight.js';
import { runScriptOf } from './page-script.js';
import { kvEnvironment, type Outcome, runKv } from './run-command.js';
import { startSecuredCluster } from './secured-cluster.js';
import { createStage } from './stage.js';
import { expectOneMomentOfTransfers, transferDuring } from './transferring.js';

const page = new URL('../../../docs/BACKUPS.md', import.meta.url);
const stage = createStage({ isOnDisk: true });
let nodes: readonly LocalNode[];
let client: KvClient;
let env: Record<string, string>;

beforeAll(async () => {
  const cluster = await startSecuredCluster(stage);
  nodes = cluster.nodes;
  client = stage.client(cluster.endpoints, cluster.credentials);
  await client.putMany(range(500).map((i) => [`key ${i}`, `välue\n${i}`]));
  await client.put('session', 'expires', { ttlMs: 3_600_000 });
  env = kvEnvironment([nodes[0]!.address], cluster.credentials);
});

it('the restore drill of BACKUPS.md restores one moment of running transfers into a new cluster', async () => {
  const cwd = await stage.directory();
  let acknowledged = 0;
  let drill: Promise<Outcome> | undefined;
  await transferDuring([client], 'bank', async (transfers) => {
    await transfers.progress();
    ({ acknowledged } = transfers);
    drill = runScriptOf(page, 'Restore drill', { cwd, env });
    await eventually('the backup is written', () => existsSync(join(cwd, 'backup.ndjson.gz')));
  });

  // The transfers add twelve accounts and two counters.
  expect(await drill).toMatchObject({
    exitCode: 0,
    stdout: expect.stringMatching(/^valid 515,.*drill3 +serving +0 .*^imported 515,.*^The backup restores/ms),
    stderr: expect.stringMatching(/^moment /),
  });
  const restored = recordsIn(await readFile(join(cwd, 'restored.ndjson'), 'utf8'));
  expect(restored).toHaveLength(514);
  expectOneMomentOfTransfers(restored, acknowledged);
});

it('kv status --all shows every member through one endpoint, also one that is down', async () => {
  await nodes[2]!.kill();
  expect(await runKv(['status', '--all', '--timeout-ms', '20000'], { env })).toMatchObject({
    exitCode: 3,
    stdout: expect.stringMatching(/node1 +serving.*\n.*node2 +serving.*\n.*node3 +no answer/),
  });
});
