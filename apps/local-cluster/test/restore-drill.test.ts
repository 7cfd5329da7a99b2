/** The commands of an operator, on a cluster with mutual TLS and users. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';

import { beforeAll, expect, it } from '@jest/globals';

import type { LocalNode } from '../src/index.js';
import { range } from './in-flight.js';
import { runScriptOf } from './operating-page.js';
import { runKv } from './run-command.js';
import { startSecuredCluster } from './secured-cluster.js';
import { createStage } from './stage.js';

const stage = createStage();
let nodes: readonly LocalNode[];
let env: Record<string, string>;

beforeAll(async () => {
  const cluster = await startSecuredCluster(stage);
  const { tls, token } = cluster.credentials;
  nodes = cluster.nodes;
  const client = stage.client(cluster.endpoints, { tls, token });
  await client.putMany(range(500).map((i) => [`key ${i}`, `välue\n${i}`]));
  await client.put('session', 'expires', { ttlMs: 3_600_000 });
  env = {
    ...{ KV_ENDPOINTS: nodes[0]!.address, KV_TOKEN: token },
    ...{ KV_TLS_CA: tls.caFile, KV_TLS_CERT: tls.certFile, KV_TLS_KEY: tls.keyFile },
  };
});

it('the restore drill of OPERATING.md restores a backup into a new cluster', async () => {
  const cwd = await stage.directory();
  expect(await runScriptOf('Restore drill', { cwd, env })).toMatchObject({
    exitCode: 0,
    stdout: expect.stringMatching(/^valid 501,.*drill3 +serving +0 .*^imported 501,.*^The backup restores/ms),
  });
  const restored = await readFile(join(cwd, 'restored.ndjson'), 'utf8');
  expect(restored.trimEnd().split('\n')).toHaveLength(500);
});

it('kv status --all shows every member through one endpoint, also one that is down', async () => {
  await nodes[2]!.kill();
  expect(await runKv(['status', '--all', '--timeout-ms', '20000'], { env })).toMatchObject({
    exitCode: 3,
    stdout: expect.stringMatching(/node1 +serving.*\n.*node2 +serving.*\n.*node3 +no answer/),
  });
});
