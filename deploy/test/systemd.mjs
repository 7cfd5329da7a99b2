/** The units, on three machines with systemd at the addresses of the deploy page. */
import assert from 'node:assert/strict';

import { startS3ServerFor } from './s3-server.mjs';
import { eventually } from './shell.mjs';

const machines = [1, 2, 3];

export async function testSystemd({ shell, page, step, atEnd }) {
  const { run } = shell;
  const onMachine = process.env.KV_DEPLOY_ON_MACHINE;
  const on = (machine, script) => run(onMachine, machine, `set -e; cd /var/tmp/kv-files\n${script}`);
  const send = (machine, tar) =>
    run(
      `${tar} | { ${onMachine}\n}`,
      machine,
      'mkdir -p -m 700 /var/tmp/kv-files && tar -C /var/tmp/kv-files -x',
    );
  const asApp =
    'KV_TOKEN=$(cat app.token) /opt/kv/node_modules/.bin/kv --endpoints 10.0.0.1,10.0.0.2,10.0.0.3 --tls-ca ca.crt';
  const processId = 'systemctl show --value --property MainPID kv-node';
  const backups = async () => (await on(1, 'ls /var/lib/kv-backup/')).split('\n');

  await step('makes the package, the certificates and the users', () => run(page.next('systemd')));

  await step('starts a secured cluster', async () => {
    const commands = page.next('systemd');
    await Promise.all(
      machines.map(async (machine) => {
        await send(machine, 'cat ../kv-secrets/machine.tar');
        await on(
          machine,
          `editor() { sed -i -E 's/^(KV_(ID|HOST)=.*)1$/\\1${machine}/' "$1"; }\n${commands}`,
        );
      }),
    );
    await on(1, page.next('systemd'));
    await send(1, 'tar -C ../kv-secrets -c app.token');
    assert.equal(await on(1, `${asApp} get greeting`), 'hello');
    assert.match(await on(1, `${asApp.replace(/^.*?\) /, '')} get greeting 2>&1 || true`), /unauthenticated/);
  });

  await step('takes a backup that restores', async () => {
    await on(1, page.next('Nightly backups'));
    assert.equal(await on(1, 'systemctl is-active kv-backup.timer'), 'active');
    const [backup] = await backups();
    await on(1, `${asApp} delete greeting; ${asApp} import /var/lib/kv-backup/${backup}`);
    assert.equal(await on(1, `${asApp} get greeting`), 'hello');
  });

  await step('follows the changes into a bucket that restores', async () => {
    const { variables } = await startS3ServerFor('10.0.0.1', atEnd);
    const settings = Object.entries(variables)
      .map((variable) => variable.join('='))
      .join(' ');
    await on(2, `editor() { printf '%s\\n' ${settings} >> "$1"; }\n${page.next('Backups in a bucket')}`);
    await eventually(async () =>
      assert.match(await on(2, 'curl http://127.0.0.1:8052/metrics'), /_seconds [1-9]/),
    );
    assert.equal(
      await on(2, 'systemctl stop kv-follower; systemctl show --value --property Result kv-follower'),
      'success',
    );
    await on(1, `${asApp} delete greeting; ${settings} ${asApp} import s3://backups/kv`);
    assert.equal(await on(1, `${asApp} get greeting`), 'hello');
  });

  await step('takes up renewed certificates without a restart', async () => {
    const before = await on(2, processId);
    await run(page.next('Renew the certificates of the machines'));
    await send(2, 'tar -C ../kv-secrets -c node.crt node.key');
    await on(2, 'install -m 644 -t /etc/kv node.crt; install -m 640 -g kv -t /etc/kv node.key');
    const served = 'openssl s_client -connect 127.0.0.1:8051 < /dev/null 2> /dev/null | openssl x509';
    await eventually(async () => assert.equal(await on(2, served), await on(2, 'cat node.crt')));
    assert.equal(await on(2, processId), before);
  });

  await step('starts a killed node again', async () => {
    const before = await on(3, processId);
    await on(3, 'systemctl kill --signal KILL kv-node');
    assert.equal(await on(1, `${asApp} get greeting`), 'hello');
    await eventually(() => on(3, 'curl --fail --cacert ca.crt https://127.0.0.1:8051/rebuilt'));
    assert.notEqual(await on(3, processId), before);
  });

  await step('stops cleanly, and a failed backup keeps the good one', async () => {
    const before = await backups();
    for (const machine of machines)
      assert.equal(
        await on(machine, 'systemctl stop kv-node; systemctl show --value --property Result kv-node'),
        'success',
      );
    assert.match(await on(1, 'systemctl start kv-backup || echo failed'), /failed/);
    assert.deepEqual(await backups(), before);
  });
}
