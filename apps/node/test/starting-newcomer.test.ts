import { afterEach, expect, it } from '@jest/globals';
import { diagnose, type DiagnosisPorts } from '@kv/doctor';
import { clusterDescriptionOf, nodeStatusOf } from '@kv/proto';

import { changeOnceReady, cluster, grown, start } from './changing-cluster.js';
import { until } from './in-memory-cluster.js';
import { clock, sleep } from './virtual-time.js';

afterEach(() => cluster.stop());

const context = { signal: new AbortController().signal, metadata: new Map<string, string>() };
const idAt = (address: string): string => address.split(':')[0]!;
const client: DiagnosisPorts['client'] = {
  describe: async () => clusterDescriptionOf(await cluster.describe('a')),
  status: async (address) => nodeStatusOf(await cluster.status(idAt(address))),
  vitals: (address) => cluster.services(idAt(address)).cluster.vitals({}, context),
};
const findings = () => diagnose({ client, endpoints: [], nowMs: () => clock.nowMs() });
const findingsOnNewcomer = async () => (await findings()).filter(({ what }) => what.startsWith('d '));

it('kv doctor reports no problem at any moment of a join', async () => {
  await grown('b', 'c');
  const started = start('d', { join: 'a:1' });
  const problems: string[] = [];
  await until(async () => {
    for (const { severity, what } of await findings()) if (severity === 'problem') problems.push(what);
    return (
      cluster
        .node('a')
        .members()
        .filter(({ role }) => role === undefined).length === 4
    );
  });
  await started;
  expect(problems).toEqual([]);
});

it('kv doctor calls a silent newcomer a problem, and says how to remove it, only after half a minute', async () => {
  await grown('b', 'c');
  await changeOnceReady('a', { add: { id: 'd', address: 'd:1', zone: '', weight: 0 } });
  await sleep(25_000);
  expect(await findingsOnNewcomer()).toMatchObject([
    { severity: 'warning', what: 'd is joining, and not all nodes reach it yet' },
  ]);
  await sleep(10_000);
  expect(await findingsOnNewcomer()).toMatchObject([
    { severity: 'problem', advice: expect.stringContaining('`kv node remove d`') },
  ]);
});
