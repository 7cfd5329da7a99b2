/** The image and the Compose file, under a Docker engine. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';

import { eventually } from './shell.mjs';

const { version } = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8'));
const image = `kv:${version}`;
const compose = 'docker compose -f deploy/compose.yaml --profile redis';

export async function testDocker({ shell, page, step, atEnd }) {
  const { run, attempt } = shell;
  shell.env.DOCKER_HOST = process.env.KV_DEPLOY_DOCKER_HOST;
  const names = await run(
    "docker ps -a --format '{{.Names}}'; docker volume ls -q; docker network ls --format '{{.Name}}'",
  );
  assert.doesNotMatch(
    names,
    /^kv([-_].*)?$/m,
    "the engine has things with the page's names, which this test would delete",
  );
  atEnd(() =>
    attempt(
      `set +e; docker rm -fv kv kv-redis kv-other; ${compose} down --volumes; docker volume rm kv; docker network rm kv`,
    ),
  );
  const becomes = (health, container) =>
    eventually(async () =>
      assert.equal(await run(`docker inspect -f '{{.State.Health.Status}}' ${container}`), health),
    );
  // These two use the published ports, as a program on the engine's host does.
  const onHost = `docker run --rm --network host --workdir /opt/kv ${image}`;
  const redisGet = `const redis = new (require('ioredis'))(process.argv[1], { retryStrategy: null }); redis.get('greeting').then(console.log).then(() => redis.quit())`;
  const servesHost = async (redisPort) => {
    assert.equal(await run(`${onHost} kv get greeting --timeout-ms 30000`), 'hello');
    await eventually(async () =>
      assert.equal(await run(`${onHost} node -e "$1" 127.0.0.1:${redisPort}`, redisGet), 'hello'),
    );
  };

  await step('one image runs a node, a gateway and kv, each of them healthy', async () => {
    await run(page.next('Docker'));
    await run(`docker run -d --name kv-other --init --network kv -e KV_ENDPOINTS=kv:50051 ${image} kv watch`);
    for (const container of ['kv', 'kv-redis', 'kv-other']) await becomes('healthy', container);
    await servesHost(6379);
  });

  await step('the image alone does not serve everybody', async () => {
    for (const command of ['kv-node', 'kv-redis --endpoints kv:50051']) {
      const { code, output } = await attempt(`docker run --rm --network kv ${image} ${command}`);
      assert.equal(code, 2, output);
    }
  });

  await step('the health check sees TLS, another port, and a node that does not serve', async () => {
    const check = 'docker exec kv-other node /opt/kv/health-check.mjs';
    const replace = (command) =>
      run(`docker rm -fv kv-other; docker run -d --name kv-other --init ${image} ${command}`);
    await replace('kv-redis --port=7000');
    await eventually(async () => assert.match(await run(check), /port 7000/));
    await replace('--open-access --peers node1@127.0.0.1:50051,node2@127.0.0.1:1');
    await eventually(async () => assert.match(await shell.fails(check), /answered 503/));
    const tls = '--tls-cert /data/node.crt --tls-key /data/node.key --tls-ca /data/ca.crt --tls-client-auth';
    await replace(`sh -c 'kv certs create /data && exec kv-node ${tls}'`);
    await eventually(async () => assert.match(await run(check), /answered 200/));
    await run('docker rm -fv kv-other');
  });

  await step('a second node cannot open the same volume, and a killed node starts again', async () => {
    const { code, output } = await attempt(`docker run --rm -v kv:/data ${image} --open-access`);
    assert.equal(code, 4, output);
    await run('docker kill kv && docker start kv');
    await servesHost(6379);
  });

  await step('the containers stop cleanly', async () => {
    await run('docker stop kv kv-redis');
    assert.equal(await run("docker inspect -f '{{.State.ExitCode}}' kv kv-redis"), '0\n0');
    await run(page.next('Docker'));
  });

  await step('Compose starts three nodes and the gateway, and restores a backup', async () => {
    await run(page.next('Docker Compose'));
    await servesHost(56379);
  });

  await step('Compose survives a restart of everything, and of the network alone', async () => {
    for (const service of ['', 'network']) {
      await run(`${compose} restart ${service}`);
      await servesHost(56379);
    }
  });

  await step('Compose serves without one node', async () => {
    await eventually(() => run(`${compose} exec -T node1 kv status --all`));
    await run(`${compose} kill node1`);
    await servesHost(56379);
    await run(page.next('Docker Compose'));
  });
}
