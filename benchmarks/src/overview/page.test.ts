import { copyFile, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';

import { contenders } from './contenders.js';
import { overviewParts, type OverviewPart, parseOptions } from './options.js';
import type { Overview } from './overview.js';
import { checkPage, writePage } from './page.js';
import { loadsOf } from './plan.js';

let folder: string;
let page: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'kv-bench-test-'));
  page = join(folder, 'BENCHMARKS.md');
  await copyFile(parseOptions(['--write-page']).page!, page);
});
afterEach(() => rm(folder, { recursive: true }));

/** The n-th contender does n times `rate` for each operation in flight in its median round. */
function overviewOf(rate: number): Overview {
  const rowsOf = (part: OverviewPart) =>
    loadsOf(part, parseOptions([])).map((load) => ({
      load,
      cells: contenders.map((_, index) =>
        [1.5, 1, 0.9].map((factor) => ({
          opsPerSecond: factor * (index + 1) * rate * load.inFlight,
          p50Us: 412,
          p99Us: 12_345,
        })),
      ),
    }));
  const parts = Object.fromEntries(overviewParts.map((part) => [part, rowsOf(part)]));
  const machine = { cpu: 'Test', cores: 2, memoryBytes: 2 ** 30, platform: 'linux', node: 'v20' };
  const peers = { 'redis-server': 'Redis server v=7.0.15 sha=0', etcd: 'etcd Version: 3.4.23' };
  return { date: '2030-01-31', machine, peers, contenders, parts };
}

async function written(overview: Overview): Promise<string> {
  await writePage(page, overview);
  return (await readFile(page, 'utf8')).replaceAll(/ +/g, ' ');
}

describe('writing a run into docs/BENCHMARKS.md', () => {
  it('gives each system its column of medians, and names the machine and the noise', async () => {
    const text = await written(overviewOf(100));
    expect(text).toContain(
      '| kv interval | Redis everysec | kv always | kv always, quorum | Redis always | etcd |',
    );
    expect(text).toContain(
      '| get, 1,024 in flight | 102,000 | 205,000 | 307,000 | 410,000 | 512,000 | 614,000 |',
    );
    expect(text).toContain('| put, 256 in flight | 0.41 / 12 |');
    expect(text).toContain('typically differ by 60 % of the rate');
    expect(text).toContain('Node v20, redis-server 7.0.15, etcd 3.4.23.');
  });

  it('lists the latency of one client only for a single operation in flight', async () => {
    const text = await written(overviewOf(100));
    expect(text).toContain('| get, 1 in flight | 0.41 / 12 |');
    expect(text).not.toContain('| get, 64 in flight | 0.41 / 12 |');
  });

  it('draws the plot that the page shows', async () => {
    const [, path] = /overview:throughput -->\s+!\[.*\]\((.*)\)/.exec(await written(overviewOf(100)))!;
    const plot = await readFile(join(folder, path!), 'utf8');
    // Each contender has a line in four panels, and one in the legend.
    expect(plot.match(/<polyline/g)).toHaveLength(5 * contenders.length);
    expect(plot).not.toContain('NaN');
  });

  it('replaces the figures of the run before, and leaves the rest of the page alone', async () => {
    const outsidePlaces = (text: string) => text.split(/<!-- overview:.*?<!-- \/overview -->/s);
    const before = await readFile(page, 'utf8');
    const first = await written(overviewOf(100));
    expect(await written(overviewOf(7))).not.toBe(first);
    expect(await written(overviewOf(100))).toBe(first);
    expect(outsidePlaces(await readFile(page, 'utf8'))).toEqual(outsidePlaces(before));
  });

  it('keeps the figures of a part that broke off', async () => {
    await written(overviewOf(100));
    const next = overviewOf(10);
    delete next.parts.clients;
    const text = await written(next);
    expect(text).toContain('| put, 256 in flight | 2,560 |');
    expect(text).toContain('| put, 256 in flight | 25,600 |');
  });

  it('refuses the results of a run that left a peer out', async () => {
    const withoutEtcd = { ...overviewOf(100), peers: { 'redis-server': '7.0.15' } };
    await expect(writePage(page, withoutEtcd)).rejects.toThrow('etcd, which this run left out');
  });

  it('refuses a page on which a place has lost its end', async () => {
    await writeFile(page, (await readFile(page, 'utf8')).replace('<!-- /overview -->', ''));
    await expect(checkPage(page)).rejects.toThrow('no place between <!-- overview:machine --> and');
  });
});
