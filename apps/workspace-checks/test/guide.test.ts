import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { type LocalCluster, startLocalCluster } from '@kv/local-cluster';

import { javascriptBlocks } from './example.js';
import { workspace } from './project-files.js';

const sections = (await readFile(join(workspace, 'docs/GUIDE.md'), 'utf8')).split(/^## /m);
const examples = sections.flatMap((section) =>
  javascriptBlocks(section).map((source) => [section.slice(0, section.indexOf('\n')), source] as const),
);

const needOnlyClient = examples.filter(([, source]) => !/ from '(?!node:|@kv\/client')/.test(source));

/** The libraries that the guide imports are installed in examples/. */
const run = (source: string, env = {}) =>
  promisify(execFile)(process.execPath, ['--input-type=module', '--eval', source], {
    cwd: join(workspace, 'examples'),
    env: { ...process.env, ...env },
    timeout: 100_000,
  });

describe('the examples of docs/GUIDE.md', () => {
  let dataDirectory: string;
  let cluster: LocalCluster;

  beforeAll(async () => {
    dataDirectory = await mkdtemp(join(tmpdir(), 'kv-guide-'));
    cluster = await startLocalCluster({ basePort: 0, dataDirectory });
  });

  afterAll(async () => {
    await cluster.stop();
    await rm(dataDirectory, { recursive: true });
  });

  it.each(examples)('%s: runs, and ends by itself', async (_title, source) => {
    expect(source).toMatch(/^\s*assert\./m);
    await run(source, { KV_ENDPOINTS: cluster.endpoints.join() });
  });

  it.each(needOnlyClient)('%s: runs under simulate too', async (_title, source) => {
    const imports = /^import .*$/gm;
    const { stdout } = await run(`
      ${source.match(imports)!.join('')}
      import { simulate } from '@kv/simulator';
      const { result } = await simulate({ seed: 1, scenario: async (surroundings) => {
        function KvClient(endpoints, options) { return surroundings.client(options); }
        ${source.replace(imports, '')}
        return 'ended';
      } });
      console.log(result);`);
    expect(stdout).toBe('ended\n');
  });
});
