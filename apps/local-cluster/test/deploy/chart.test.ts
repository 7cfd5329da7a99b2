/** The chart as Helm renders it. `.ci/run deploy` installs it. */
import { writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { networkInterfaces } from 'node:os';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';

import { expect, it } from '@jest/globals';
import { parse, parseAllDocuments, stringify } from 'yaml';

import { findFreePorts } from '../../src/index.js';
import { nodeMain } from '../../src/node-process.js';
import { portOf, redisMain } from '../gateway-process.js';
import { startCommand } from '../run-command.js';
import { createStage } from '../stage.js';
import { readDeployFile, runTool, withTools } from './deploy-files.js';

const stage = createStage({ isOnDisk: true });
const chart = ['deploy/helm/kv', '--set', 'image.repository=registry.example/kv'];
const hasIpv6 = Object.values(networkInterfaces())
  .flat()
  .some((each) => each?.address === '::1');
const features = ['zones', 'gateway', 'monitoring', 'networkPolicy', 'backup'];
const everything = [
  '--set',
  [...features.map((feature) => `${feature}.enabled=true`), 'backup.destination=s3://a/b'].join(),
];

/** Helm renders all hooks only if it knows the cluster's kinds. */
const withHooks = ['--api-versions', 'v1/Pod'];

interface Pod {
  metadata: Record<'labels' | 'annotations', Record<string, string>>;
  spec: { containers: Container[]; initContainers?: Container[]; serviceAccountName?: string };
}

interface Container {
  command: string[];
  resources: object;
  volumeMounts: { name: string }[];
}

/** Returns the pod or the pods' template of each resource that has one. */
function podsIn(resources: Awaited<ReturnType<typeof render>>): Map<string, Pod> {
  const podOf = (resource: object): Pod | undefined => {
    const { spec = {} } = resource as { spec?: Record<string, object> };
    const inner = spec['jobTemplate'] ?? spec['template'];
    return 'containers' in spec ? (resource as Pod) : inner && podOf(inner);
  };
  return new Map(
    [...resources].flatMap(([name, resource]) => (podOf(resource) ? [[name, podOf(resource)!]] : [])),
  );
}

/** Kubernetes reads $$ as $. */
const commandOf = ({ spec }: Pod) => spec.containers[0]!.command.map((word) => word.replaceAll('$$', '$'));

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
    ['settings.quota={a:=much}', /quota/],
    ['gateway.collectionCacheSize=0.5', /collectionCacheSize/],
    ['jobs.podLabel.a=b', /podLabel/],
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

  it('prefers an even spread over the zones, and demands none, also on Kubernetes 1.27', async () => {
    const flags = ['--set', 'zones.label=rack', '--kube-version', '1.27.0'];
    const { spec } = podsIn(await render('kv', ...everything, ...flags)).get('StatefulSet/kv')!;
    const labelSelector = { matchLabels: { 'app.kubernetes.io/component': 'nodes' } };
    const zones = { topologyKey: 'rack', labelSelector };
    expect(spec).toMatchObject({
      topologySpreadConstraints: [{ ...zones, maxSkew: 1, whenUnsatisfiable: 'ScheduleAnyway' }],
      affinity: {
        nodeAffinity: {
          requiredDuringSchedulingIgnoredDuringExecution: {
            nodeSelectorTerms: [{ matchExpressions: [{ key: 'rack', operator: 'Exists' }] }],
          },
        },
        podAntiAffinity: {
          preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm: zones }],
        },
      },
    });
  });

  it('keeps the template of the pods when it grows with zones', async () => {
    const podWith = async (...flags: string[]) =>
      podsIn(await render('kv', ...everything, ...flags)).get('StatefulSet/kv');
    expect(await podWith('--set', 'replicas=7')).toEqual(await podWith());
  });

  it('gives every pod the common values, and the gateways and Jobs their own', async () => {
    const values = join(await stage.directory(), 'values.yaml');
    const tolerations = [{ operator: 'Exists' }];
    const own = { topologyKey: 'rack' };
    const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [own] } };
    const resources = { limits: { cpu: 1 } };
    await writeFile(
      values,
      stringify({
        ...{ tolerations, affinity, priorityClassName: 'high', podAnnotations: { a: 'b' } },
        podLabels: { team: 'all', 'app.kubernetes.io/name': 'other' },
        gateway: { podLabels: { team: 'gateway' } },
        jobs: { podLabels: { team: 'jobs' }, resources },
      }),
    );

    const pods = podsIn(await render('kv', ...everything, ...withHooks, '--values', values));

    expect(pods.size).toBe(11);
    for (const [name, pod] of pods) {
      const team = { 'StatefulSet/kv': 'all', 'Deployment/kv-redis': 'gateway' }[name] ?? 'jobs';
      const allTolerations =
        team === 'all' ? [...tolerations, { key: 'DeletionCandidateOfClusterAutoscaler' }] : tolerations;
      const terms = team === 'all' ? [own, { topologyKey: 'kubernetes.io/hostname' }] : [own];
      expect(pod).toMatchObject({
        metadata: { labels: { team, 'app.kubernetes.io/name': 'kv' }, annotations: { a: 'b' } },
        spec: {
          tolerations: allTolerations,
          ...{ priorityClassName: 'high', containers: [team === 'jobs' ? { resources } : {}] },
          affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } },
        },
      });
    }
  });

  it.each(['512Mi', 2_000_000_000])('passes the collectionCacheSize %s to the gateway', async (size) => {
    const values = `gateway=${JSON.stringify({ enabled: true, collectionCacheSize: size })}`;
    const pod = podsIn(await render('kv', '--set-json', values)).get('Deployment/kv-redis')!;
    expect(pod.spec.containers[0]).toMatchObject({ args: ['--collection-cache-size', String(size)] });
  });

  it('passes unordered to the gateway', async () => {
    const pods = podsIn(await render('kv', '--set', 'gateway.enabled=true,gateway.unordered=true'));
    expect(pods.get('Deployment/kv-redis')!.spec.containers[0]).toMatchObject({ args: ['--unordered'] });
  });

  it('passes closeInOutage to the gateway, which has no probe that could restart it', async () => {
    const values = 'gateway.enabled=true,gateway.closeInOutage=true,gateway.maxWaitMs=9000';
    const [gateway] = podsIn(await render('kv', '--set', values)).get('Deployment/kv-redis')!.spec.containers;
    expect(gateway).toMatchObject({ args: ['--max-wait-ms', '9000', '--close-in-outage'] });
    expect(Object.keys(gateway!).filter((name) => name.endsWith('Probe'))).toEqual(['readinessProbe']);
  });

  it.each([
    [
      'its zone',
      `fs.writeFileSync(process.argv[3], JSON.stringify({ zone: 'by-' + process.argv[2] }))`,
      'by-rack',
    ],
    ['no zone if the script fails', 'process.exit(1)', ''],
  ])('starts the gateway with %s', async (_, script, zone) => {
    const directory = await stage.directory();
    await writeFile(join(directory, 'zone.mjs'), `import fs from 'node:fs'; ${script}`);
    await writeFile(join(directory, 'kv-redis'), '#!/bin/sh\necho "$KV_ZONE,$1"', { mode: 0o755 });
    const pod = podsIn(await render('kv', ...everything, '--set', 'zones.label=rack')).get(
      'Deployment/kv-redis',
    )!;
    const run = (command: string[]) =>
      runTool('env', [
        '-i',
        `PATH=${directory}:${dirname(process.execPath)}:/usr/bin:/bin`,
        ...command.map((word) => word.replaceAll(/\/(scripts|zone)\//g, `${directory}/`)),
      ]);

    expect(await run(pod.spec.initContainers![0]!.command)).toMatchObject({ exitCode: 0 });
    expect(await run(commandOf(pod))).toMatchObject({ stdout: `${zone},--listen-tls-cert\n`, stderr: '' });
  });

  it("lets only the gateway's init container use the nodes' account, and binds no other account", async () => {
    const resources = await render('kv', ...everything);
    const { spec } = podsIn(resources).get('Deployment/kv-redis')!;
    const mountsOf = ({ volumeMounts }: Container) => volumeMounts.map(({ name }) => name);

    expect(spec).toMatchObject({ serviceAccountName: 'kv-nodes', automountServiceAccountToken: false });
    expect(spec.initContainers!.map(mountsOf)).toEqual([['scripts', 'zone', 'account']]);
    expect(spec.containers.map(mountsOf)).toEqual([['secrets', 'zone']]);
    expect(resources.get('ClusterRoleBinding/kv-nodes.shop')).toMatchObject({
      subjects: [{ name: 'kv-nodes' }],
    });
  });

  it("makes the gateway's Service prefer the caller's zone only on request, and from Kubernetes 1.31 on", async () => {
    const flags = (version: string) => [...everything, '--kube-version', version];
    const preferring = ['--set', 'gateway.preferSameZone=true'];
    const distributionWith = async (...all: string[]) =>
      (await render('kv', ...all)).get('Service/kv-redis')!.spec['trafficDistribution'];

    expect(await distributionWith(...flags('1.27.0'))).toBeUndefined();
    expect(await distributionWith(...flags('1.31.0-gke.1'), ...preferring)).toBe('PreferClose');
    const { stderr } = await runTool('helm', ['template', ...chart, ...flags('1.30.9'), ...preferring]);
    expect(stderr).toContain('gateway.preferSameZone needs Kubernetes 1.31');
  });

  it('lets no account delete a StatefulSet or a claim', async () => {
    const rules = [...(await render('kv', ...everything, ...withHooks)).values()].flatMap(
      (resource) => (resource as { rules?: Record<'resources' | 'verbs', string[]>[] }).rules ?? [],
    );
    const deleted = rules.filter(({ verbs }) => verbs.some((verb) => /delete|\*/.test(verb)));
    expect(deleted.flatMap(({ resources }) => resources)).toEqual(['secrets']);
  });

  it('renders no Job or pod whose name stays while its content changes, unless a tool replaces it', async () => {
    const fixed = async (tag: string) =>
      [...(await render('kv', ...everything, '--set', `image.tag=${tag}`)).keys()].filter((name) =>
        /^(Job|Pod)\//.test(name),
      );
    const [one, other] = await Promise.all([fixed('one'), fixed('other')]);
    expect([one.length, one.filter((name) => other.includes(name))]).toEqual([1, []]);
  });

  it('is an optional subchart, twice in one parent, under other names', async () => {
    const parent = await stage.directory();
    await runTool('helm', ['package', 'deploy/helm/kv', '--destination', join(parent, 'charts')]);
    const aliases = ['cache', 'locks', 'unused'];
    const dependencies = aliases.map((alias) => ({
      name: 'kv',
      version: '*',
      alias,
      condition: `${alias}.enabled`,
    }));
    await writeFile(
      join(parent, 'Chart.yaml'),
      stringify({ apiVersion: 'v2', name: 'shop', version: '1.0.0', dependencies }),
    );
    const image = { repository: 'registry.example/kv' };
    const values = {
      cache: { image, nameOverride: 'cache' },
      locks: { image, nameOverride: 'locks', fullnameOverride: 'fence' },
      unused: { enabled: false },
    };
    await writeFile(join(parent, 'values.yaml'), stringify(values));

    const { stdout, stderr } = await runTool('helm', ['template', 'shop', parent]);

    const sets = parseAllDocuments(stdout).filter((each) => each.get('kind') === 'StatefulSet');
    const nameLabel = ['spec', 'selector', 'matchLabels', 'app.kubernetes.io/name'];
    expect([
      stderr,
      ...sets.map((each) => [each.getIn(['metadata', 'name']), each.getIn(nameLabel)]),
    ]).toEqual(['', ['shop-cache', 'cache'], ['fence', 'locks']]);
  });

  it('restores by the variables of one Job, and otherwise by the values with a warning', async () => {
    const directory = await stage.directory();
    await writeFile(join(directory, 'kv'), '#!/bin/sh\necho "kv $*"', { mode: 0o755 });
    for (const name of ['kv-1', 'kv-2']) await writeFile(join(directory, `${name}.ndjson.gz`), '');
    const values = ['--set', 'backup.enabled=true,restore.file=old,restore.args={--prefix,a:}'];
    const command = commandOf(podsIn(await render('kv', ...values)).get('CronJob/kv-restore')!);
    const restore = async (...variables: string[]) =>
      (await runTool('env', ['-C', directory, `PATH=${directory}:/usr/bin:/bin`, ...variables, ...command]))
        .stdout;

    expect(await restore()).toMatch(/^warning: .* partial.*\n.*\nkv import --prefix a: \.\/old\n$/);
    expect(await restore('RESTORE_FLAGS=')).toMatch(/^restoring .*\nkv import \.\/kv-2.ndjson.gz\n$/);
    expect(await restore('RESTORE_FLAGS=--prefix kv*', 'RESTORE_FILE=x')).toContain(
      'kv import --prefix kv* ./x',
    );
    expect(await restore('RESTORE_FLAGS=', 'RESTORE_FILE=s3://a/b')).toContain('kv import s3://a/b');
  });

  (hasIpv6 ? it : it.skip)(
    'starts a node and a gateway that serve over IPv6 in a pod with such an address',
    async () => {
      const pods = podsIn(await render('kv', ...everything));
      const start = (resource: string, variables: string[], ...words: string[]) => {
        const wrapper = commandOf(pods.get(resource)!).slice(0, 4);
        // Open access stands in for the users of the chart's Secret.
        const environment = ['POD_IP=fd00::7', 'KV_OPEN_ACCESS=true', ...variables];
        return startCommand('env', [...environment, ...wrapper, process.execPath, ...words]);
      };
      const address = `[::1]:${await findFreePorts(1)}`;
      const node = start(
        'StatefulSet/kv',
        ['KV_HTTP_PORT=0'],
        nodeMain,
        '--peers',
        `node1@${address}`,
        '--data-dir',
        await stage.directory(),
      );
      const httpPort = await portOf(stage, node, /\[::\]:(\d+)\/"/);
      const gateway = start(
        'Deployment/kv-redis',
        ['KV_REDIS_HTTP_PORT=0'],
        redisMain,
        '--endpoints',
        address,
        '--port',
        '0',
        '--max-wait-ms',
        '60000',
      );

      const socket = connect(await portOf(stage, gateway, /ready: port (\d+)/), '::1');
      socket.write('INCR n\r\nQUIT\r\n');

      expect(await text(socket)).toBe(':1\r\n+OK\r\n');
      for (const each of [httpPort, await portOf(stage, gateway, /metrics: port (\d+)/)])
        expect(
          (await fetch(`http://[::1]:${each}/metrics`, { headers: { connection: 'close' } })).status,
        ).toBe(200);
    },
  );

  it('passes settings as the node reads them', async () => {
    const values = join(await stage.directory(), 'values.yaml');
    const settings = {
      'memory-limit': 2e9,
      'tcp-frames': false,
      'evict-prefix': ['a: b', '$(KV_ID)'],
      durability: 'os',
      quota: ['b:=1000', 'c:=2GiB'],
    };
    await writeFile(values, stringify({ settings }));
    const { spec } = (await render('kv', '--values', values)).get('StatefulSet/kv')!;
    const variables = {
      ...{
        KV_MEMORY_LIMIT: '2000000000',
        KV_TCP_FRAMES: 'false',
        KV_DURABILITY: 'os',
        KV_QUOTA: 'b:=1000,c:=2GiB',
      },
      KV_EVICT_PREFIX: 'a: b,$$(KV_ID)', // Kubernetes reads $$ as $.
    };
    const env = expect.arrayContaining(Object.entries(variables).map(([name, value]) => ({ name, value })));
    expect(spec).toMatchObject({ template: { spec: { containers: [{ env }] } } });
  });
});

it("the chart's schema has every setting of a node that the chart does not decide itself", async () => {
  const own =
    /^(id|port|host|advertise|data-dir|peers|join|zone|weight|tls-.*|users|cluster-secret|transition|open-access|http-.*)$/;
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
    const test = async (job: string, adapt = (yaml: string) => yaml) => {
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
    await test('shop/other', (yaml) => {
      const cases = parse(yaml, { merge: true }) as { tests: { alert_rule_test: { alertname: string }[] }[] };
      for (const each of cases.tests) {
        const checks = each.alert_rule_test.filter(({ alertname }) => alertname !== 'KvNotScraped');
        each.alert_rule_test = checks.map((check) => ({ ...check, exp_alerts: [] }));
      }
      return stringify(cases);
    });
  });
});
