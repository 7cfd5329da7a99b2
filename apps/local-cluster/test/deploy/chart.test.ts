/** The chart as Helm renders it. `.ci/run deploy` installs it. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { expect, it } from '@jest/globals';
import { parse, parseAllDocuments, stringify } from 'yaml';

import { nodeMain } from '../../src/node-process.js';
import { createStage } from '../stage.js';
import { readDeployFile, runTool, withTools } from './deploy-files.js';

const stage = createStage();
const chart = ['deploy/helm/kv', '--set', 'image.repository=registry.example/kv'];
const features = ['zones', 'gateway', 'monitoring', 'networkPolicy', 'backup'];
const everything = ['--set', features.map((feature) => `${feature}.enabled=true`).join()];

async function render(release: string, ...flags: string[]) {
  const { stdout, stderr } = await runTool('helm', ['template', release, ...chart, '-n', 'shop', ...flags]);
  expect(stderr).toBe('');
  const documents = parseAllDocuments(stdout);
  expect(documents.flatMap(({ errors }) => errors)).toEqual([]);
  const nameOf = (each: (typeof documents)[number]) =>
    `${String(each.get('kind'))}/${String(each.getIn(['metadata', 'name']))}`;
  return new Map(
    documents.map((document) => [nameOf(document), document.toJS() as { spec: Record<string, unknown> }]),
  );
}

withTools('helm')('the chart (needs helm)', () => {
  it.each([[[]], [everything]])('passes helm lint with %j', async (flags) => {
    const { exitCode, stdout } = await runTool('helm', ['lint', '--strict', ...chart, ...flags]);
    expect([exitCode, stdout]).toEqual([0, expect.stringContaining('0 chart(s) failed')]);
  });

  it.each([
    ['replica=4', /replica/],
    ['gateway.enable=true', /enable/],
    ['settings.durabilty=os', /durabilty/],
    ['settings.durability=never', /durability/],
    ['resources.limits.memroy=1Gi', /memroy/],
    ['settings.quota={a:=1GB}', /quota/],
    ['replicas=2', /replicas/],
    ['image.repository=', /set image.repository/],
    ['gateway.enabled=true,tls.existingSecret=own', /needs its certificate in gateway.existingSecret/],
  ])('refuses %s, and names the value', async (value, cause) => {
    const { exitCode, stderr } = await runTool('helm', ['template', ...chart, '--set', value]);
    expect([exitCode, stderr]).toEqual([1, expect.stringMatching(cause)]);
  });

  it('gives two releases no resource of the same name, and renders no Secret', async () => {
    const [one, other] = await Promise.all([render('kv', ...everything), render('cart', ...everything)]);
    expect([...other.keys()].filter((name) => one.has(name) || name.startsWith('Secret/'))).toEqual([]);
    expect([...other.keys()]).toContain('StatefulSet/cart-kv');
  });

  it('keeps the template of the pods when it grows, or turns on a feature other than zones', async () => {
    const templateWith = async (...flags: string[]) =>
      (await render('kv', ...flags)).get('StatefulSet/kv')!.spec['template'];
    expect(await templateWith(...everything, '--set', 'replicas=5,zones.enabled=false')).toEqual(
      await templateWith(),
    );
  });

  it('passes settings as the node reads them', async () => {
    const values = join(await stage.directory(), 'values.yaml');
    const settings = {
      'memory-limit': 2e9,
      'tcp-frames': false,
      'evict-prefix': ['a: b', '$(KV_ID)'],
      durability: 'os',
      quota: ['b:=1000', 'c:=2000'],
    };
    await writeFile(values, stringify({ settings }));
    const { spec } = (await render('kv', '--values', values)).get('StatefulSet/kv')!;
    const variables = {
      ...{
        KV_MEMORY_LIMIT: '2000000000',
        KV_TCP_FRAMES: 'false',
        KV_DURABILITY: 'os',
        KV_QUOTA: 'b:=1000,c:=2000',
      },
      KV_EVICT_PREFIX: 'a: b,$$(KV_ID)', // Kubernetes reads $$ as $.
    };
    const env = expect.arrayContaining(Object.entries(variables).map(([name, value]) => ({ name, value })));
    expect(spec).toMatchObject({ template: { spec: { containers: [{ env }] } } });
  });
});

it("the chart's schema has every setting of a node that the chart does not decide itself", async () => {
  const own =
    /^(id|port|host|advertise|data-dir|peers|join|zone|weight|tls-.*|users|cluster-secret|transition|http-.*)$/;
  const { stdout } = await runTool(process.execPath, [nodeMain, '--print-config']);
  const flags = [...stdout.matchAll(/^# ([a-z-]+):/gm)].map((match) => match[1]!);
  const schema = JSON.parse(readDeployFile('helm/kv/values.schema.json')) as {
    properties: { settings: { properties: object } };
  };
  expect(Object.keys(schema.properties.settings.properties).sort()).toEqual(
    flags.filter((flag) => !own.test(flag)).sort(),
  );
});

withTools('helm', 'promtool')("the chart's alert rules (needs helm and promtool)", () => {
  it('pass the cases of the plain rules, and ignore the metrics of another release', async () => {
    const directory = await stage.directory();
    await writeFile(
      join(directory, 'alerts.yaml'),
      stringify((await render('kv', ...everything)).get('PrometheusRule/kv')!.spec),
    );
    const test = async (job: string, adapt = (text: string) => text) => {
      const cases = readDeployFile('prometheus/alerts.test.yaml').replace(
        /(job="|job: |the job )kv\b/g,
        `$1${job}`,
      );
      await writeFile(join(directory, 'cases.yaml'), adapt(cases));
      const { exitCode, stdout, stderr } = await runTool('promtool', [
        'test',
        'rules',
        join(directory, 'cases.yaml'),
      ]);
      expect(exitCode === 0 ? '' : stdout + stderr).toBe('');
    };
    await test('shop/kv');
    await test('shop/other', (text) => {
      const cases = parse(text, { merge: true }) as { tests: { alert_rule_test: { alertname: string }[] }[] };
      for (const each of cases.tests) {
        const checks = each.alert_rule_test.filter(({ alertname }) => alertname !== 'KvNotScraped');
        each.alert_rule_test = checks.map((check) => ({ ...check, exp_alerts: [] }));
      }
      return stringify(cases);
    });
  });
});
