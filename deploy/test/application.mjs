/** The pod of an application that has nothing but the Secret `kv-app`. It runs the load, and probes the gateway and the metrics. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';

import { eventually } from './shell.mjs';

export async function startApplication({ run }, { like: { spec }, machine = spec.nodeName, resources }) {
  const [{ image, securityContext }] = spec.containers;
  const load = readFileSync(new URL('load.mjs', import.meta.url), 'utf8');
  const container = {
    ...{ name: 'application', image, securityContext, resources, workingDir: '/opt/kv' },
    command: ['node', '--input-type=module', '--eval', load],
    envFrom: [{ secretRef: { name: 'kv-app' } }],
    volumeMounts: [{ name: 'kv', mountPath: '/etc/kv' }],
  };
  const pod = {
    // The label lets it through the network policy as a scraper, too.
    ...{
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'application', labels: { 'app.kubernetes.io/name': 'prometheus' } },
    },
    spec: {
      ...{ nodeName: machine, restartPolicy: 'Never', securityContext: spec.securityContext },
      containers: [container],
      volumes: [{ name: 'kv', secret: { secretName: 'kv-app' } }],
    },
  };
  await run('kubectl create -f - <<< "$1"', JSON.stringify(pod));
  const hasNoFailure = async () => assert.equal(await run('kubectl logs application'), 'started');
  await eventually(hasNoFailure);

  /** Runs a function in the pod. Its argument travels on standard input, because it may hold a token. */
  const inPod = async (action, argument) => {
    const script = `console.log(JSON.stringify(await (${action})(${JSON.stringify(argument)})))`;
    return JSON.parse(await run('kubectl exec -i application -- node --input-type=module <<< "$1"', script));
  };
  return {
    hasNoFailure,
    redis: (commands, password) => inPod(redis, { commands, password }),
    serialAt: (host, port, servername = host) => inPod(serialAt, { host, port, servername }),
    scrape: (options) => inPod(scrape, options),
    metricsOfGateway: (ip) => inPod(async (host) => (await fetch(`http://${host}:8051/metrics`)).text(), ip),
    /** Ends the load, and checks that no operation has failed and no write is lost. */
    async stop() {
      await run('kubectl exec kv-0 -- kv put load:stop now');
      await run("kubectl wait pod/application --for=jsonpath='{.status.phase}'=Succeeded --timeout=5m");
      const counts = JSON.parse(await run('kubectl logs application --tail 1'));
      console.log(`   ${JSON.stringify(counts)}`);
      assert.deepEqual([counts.failed, counts.lost], [0, 0]);
    },
  };
}

async function redis({ commands, password }) {
  const [{ Redis }, { readFileSync }] = await Promise.all([import('ioredis'), import('node:fs')]);
  const url = new URL(process.env.KV_REDIS_URL);
  url.password = password ?? url.password;
  const options = {
    tls: { ca: readFileSync('/etc/kv/ca.crt') },
    retryStrategy: null,
    enableReadyCheck: false,
  };
  const client = new Redis(url.href, options).on('error', () => undefined);
  const replies = [];
  for (const command of commands)
    replies.push(await client.call(...command.split(' ')).catch((error) => error.message.split(' ')[0]));
  client.disconnect();
  return replies;
}

async function serialAt(options) {
  const [{ connect }, { once }, { readFileSync }] = await Promise.all([
    import('node:tls'),
    import('node:events'),
    import('node:fs'),
  ]);
  const socket = connect({ ...options, ca: readFileSync('/etc/kv/ca.crt') });
  await once(socket, 'secureConnect');
  const { serialNumber } = socket.getPeerCertificate();
  socket.destroy();
  return serialNumber;
}

async function scrape(options) {
  const [{ get }, { once }, { text }] = await Promise.all([
    import('node:https'),
    import('node:events'),
    import('node:stream/consumers'),
  ]);
  const [response] = await once(get({ ...options, port: 8051, path: '/metrics', agent: false }), 'response');
  return { status: response.statusCode, body: await text(response) };
}
