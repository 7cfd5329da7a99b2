/** Since release 0.17, nodes and backups record old copies, recoveries and the memory limits of peers. Today's code must act on them. */
import { cp, rm } from 'node:fs/promises';

import { describe, expect, it, jest } from '@jest/globals';

import { createLocalNode, type LocalNode } from '../src/node-process.js';
import { eventually } from './eventually.js';
import { range } from './in-flight.js';
import { isInHistory, loadReleased, releases, releasesSince } from './released.js';
import { jsonFileOf, startReleasedCluster, withClients } from './rolling-upgrade.js';
import { cliMain, kvEnvironment, runCommand, runKv, startCommand } from './run-command.js';
import { ampleMs, createStage } from './stage.js';
import { startAgain } from './start-again.js';

// The first run builds the release.
jest.setTimeout(600_000);

const stage = createStage();
const patiently = ['--timeout-ms', String(ampleMs)];

/** The part of `kv backup list --json` that the test reads. */
interface Listing {
  readonly spans: readonly { readonly to: string }[];
  readonly recoveries: readonly { readonly at: string; readonly lastBeforeLoss: string }[];
}

const stop = (nodes: readonly LocalNode[]) => Promise.all(nodes.map((node) => node.stop()));
const addressesOf = (nodes: readonly LocalNode[]) => nodes.map(({ address }) => address);
const optionsFor = (nodes: readonly LocalNode[]) => ({ env: kvEnvironment(addressesOf(nodes), {}) });

function withTodaysCode(node: LocalNode, flags: readonly string[]): LocalNode {
  const upgraded = createLocalNode({ ...node, arguments: flags });
  stage.atEnd(() => upgraded.kill());
  return upgraded;
}

async function rememberedLogLengths(node: LocalNode): Promise<number[]> {
  const { remembered } = await jsonFileOf(node, 'members.json');
  return (remembered as { logSequence: number }[]).map(({ logSequence }) => logSequence);
}

/** Without `--yes`, the command only shows its plan. */
function untilRecoveryIsPossible(nodes: readonly LocalNode[], main = cliMain): Promise<void> {
  return eventually('a recovery is possible', async () => {
    const { stdout } = await runCommand(process.execPath, [main, 'recover'], optionsFor(nodes));
    return stdout.includes('nodes that do not answer');
  });
}

const describeEach = (isInHistory(releases['0.17']) ? describe : describe.skip).each(releasesSince('0.17'));

describeEach('after an upgrade from release $version (needs the git history)', ({ commit }) => {
  it('two old copies of disks still refuse their keys, until a recovery', async () => {
    const { nodes, flags, releasedClient } = await startReleasedCluster(stage, await loadReleased(commit));
    const restored = nodes.slice(1);
    const copies = await Promise.all(restored.map(() => stage.directory()));
    await releasedClient.put('key', 'old', { consistency: 'all' });
    await stop(nodes);
    for (const [index, { dataDirectory }] of restored.entries())
      await cp(dataDirectory, copies[index]!, { recursive: true });
    await startAgain(nodes, [releasedClient]);
    const lengthsBefore = await rememberedLogLengths(nodes[0]!);
    await releasedClient.put('key', 'new', { consistency: 'all' });
    await eventually('the first node remembers longer logs', async () => {
      const lengths = await rememberedLogLengths(nodes[0]!);
      return lengths.length === 2 && lengths.every((length, index) => length > (lengthsBefore[index] ?? 0));
    });
    await stop(restored);
    for (const [index, { dataDirectory }] of restored.entries()) {
      await rm(dataDirectory, { recursive: true });
      await cp(copies[index]!, dataDirectory, { recursive: true });
    }
    for (const node of restored) node.start();
    for (const node of restored)
      await eventually(`${node.id} knows that it is an old copy`, async () =>
        Object.hasOwn(await jsonFileOf(node, 'view.json').catch(() => ({})), 'oldCopyIn'),
      );
    await stop(nodes);

    for (const node of nodes) withTodaysCode(node, flags).start();

    const client = stage.client(addressesOf(nodes));
    await untilRecoveryIsPossible(nodes);
    await expect(client.get('key')).rejects.toMatchObject({ code: 'corrupt' });
    expect(await runKv([...patiently, 'recover', '--yes'], optionsFor(nodes))).toMatchObject({ exitCode: 0 });
    expect(await client.get('key')).toBe('new');
  });

  it('the node and the backup know the time of a recovery, and an import brings the lost key back', async () => {
    const released = await loadReleased(commit);
    const { nodes, flags, releasedClient } = await startReleasedCluster(stage, released);
    const [survivor, ...lost] = nodes as [LocalNode, ...LocalNode[]];
    const options = optionsFor(nodes);
    const destination = await stage.directory();
    const startReleasedKv = (...words: string[]) =>
      startCommand(process.execPath, [released.cliMain, ...words], options);
    const list = async (): Promise<Listing> => {
      const { stdout } = await runKv(['backup', 'list', destination, '--json'], options);
      return stdout === '' ? { spans: [], recoveries: [] } : (JSON.parse(stdout) as Listing);
    };
    const untilBackedUp = (atMs: number) =>
      eventually('the backup has the state', async () =>
        (await list()).spans.some(({ to }) => Date.parse(to) > atMs),
      );

    await releasedClient.put('customer', 'Ada', { consistency: 'all' });
    const follower = startReleasedKv('backup', destination, '--follow');
    stage.atEnd(() => follower.child.kill('SIGKILL'));
    await untilBackedUp(0);
    await survivor.kill();
    await releasedClient.put('order', 'paid');
    await untilBackedUp(Date.now());
    await Promise.all(lost.map((node) => node.kill()));
    survivor.start();
    await untilRecoveryIsPossible([survivor], released.cliMain);
    expect(await startReleasedKv(...patiently, 'recover', '--yes').outcome).toMatchObject({ exitCode: 0 });
    const { recoveredAtMs } = await releasedClient.describe();
    await untilBackedUp(Date.now());
    follower.child.kill('SIGTERM');
    await follower.outcome;
    await survivor.stop();

    await startAgain([withTodaysCode(survivor, flags)]);

    const client = stage.client([survivor.address]);
    expect(recoveredAtMs).toBeGreaterThan(0);
    expect(await client.describe()).toMatchObject({ recoveredAtMs });
    const [{ at, lastBeforeLoss }] = (await list()).recoveries as [Listing['recoveries'][number]];
    expect(await runKv(['import', destination], options)).toMatchObject({
      exitCode: 3,
      stderr: expect.stringContaining(`--at ${lastBeforeLoss}`),
    });
    expect(await client.get('order')).toBeUndefined();
    const words = ['import', destination, '--at', at, '--exact', '--if-absent'];
    expect(await runKv([...patiently, ...words], options)).toMatchObject({ exitCode: 0 });
    expect(await client.getMany(['customer', 'order'])).toEqual(['Ada', 'paid']);
  });

  it('a removal is refused if it would exceed the memory limit of a node that is still down', async () => {
    const released = await loadReleased(commit);
    const limitBytes = 4_000_000;
    // The first two nodes share a zone, so each holds half of the keys.
    const own = [['--zone=x', `--memory-limit=${limitBytes}`], ['--zone=x'], ['--zone=y'], ['--zone=z']];
    const places: LocalNode[] = [];
    for (const index of own.keys()) places.push(await stage.node(`node${index + 1}`));
    const peers = `--peers=${places.map(({ id, address }) => `${id}@${address}`).join()}`;
    const nodes = places.map((place, index) =>
      released.cluster.createLocalNode({ ...place, arguments: [peers, ...own[index]!] }),
    );
    const { releasedClient } = withClients(stage, released, { nodes, flags: [peers], credentials: {} });
    await startAgain(nodes);
    await releasedClient.putMany(range(1_000).map((index) => [`key${index}`, 'v'.repeat(5_000)]));
    await stop(nodes);

    const upgraded = nodes.map((node, index) => withTodaysCode(node, [peers, ...own[index]!])).slice(1);
    await startAgain(upgraded);

    const removal = stage.client(addressesOf(upgraded)).changeMembers({ remove: ['node2'], dryRun: true });
    await expect(removal).rejects.toThrow(`its last known limit is ${limitBytes} `);
  });
});
