import { describe, expect, it, jest } from '@jest/globals';
import { commitKeyBytesMax, commitKeysMax, commitKeysMaxBeforeUpgrade, isCommitTooLarge } from '@kv/client';
import * as today from '@kv/node';

import { findFreePorts } from '../src/ports.js';
import { eventually } from './eventually.js';
import { isInHistory, loadReleased, releases } from './released.js';
import { createStage } from './stage.js';

// The first run builds the release.
jest.setTimeout(600_000);

const stage = createStage();
const ignore = (): void => undefined;
const logger = { debug: ignore, info: ignore, warn: ignore, error: ignore };
const keyBytes = Math.floor(commitKeyBytesMax / commitKeysMax);
const keys = Array.from({ length: commitKeysMax }, (_, index) => String(index).padEnd(keyBytes));
const commitOf = (count: number) => ({
  writes: keys.slice(0, count).map((key) => ({ type: 'put', key, value: 'new' }) as const),
});

async function start(release: typeof today, options: today.NodeOptions, composition?: today.NodeComposition) {
  const node = await release.createNode(options, release.systemPorts({ logger }), composition);
  stage.atEnd(() => node.stop());
  await node.serving();
  return { node, client: stage.client([node.address]) };
}

(isInHistory(releases['0.4']) ? describe : describe.skip)('a node of 0.4 (needs the git history)', () => {
  it('keeps the limit of its cluster at 128 keys, and both releases refuse more as too large', async () => {
    const released = await loadReleased(releases['0.4']);
    const port = await findFreePorts(2);
    const peers = ['old', 'new'].map((id, index) => ({ id, address: `127.0.0.1:${port + index}` }));
    const refusals = await Promise.all(
      [released.node, today].map(async (release, index) => {
        const options = { id: peers[index]!.id, port: port + index, peers };
        const { client } = await start(release, { ...options, dataDirectory: await stage.directory() });
        expect(await client.commit(commitOf(commitKeysMaxBeforeUpgrade))).toMatchObject({ applied: true });
        return client.commit(commitOf(commitKeysMaxBeforeUpgrade + 1)).catch((error: unknown) => error);
      }),
    );
    expect(refusals.map(isCommitTooLarge)).toEqual([true, true]);
    expect(refusals[1]).toMatchObject({ message: expect.stringContaining('upgrade all nodes') });
  });

  it('finishes the largest commit, which a node of today has decided and not settled', async () => {
    const released = await loadReleased(releases['0.4']);
    const options = { port: await findFreePorts(1), dataDirectory: await stage.directory() };
    const first = await start(
      today,
      { ...options, purgeDelayMs: 600_000 },
      {
        decisions: {
          runStep: (step, submit) =>
            step.update.kind === 'settle' ? Promise.reject(new Error('lost')) : submit(step),
        },
      },
    );
    expect(await first.client.commit(commitOf(commitKeysMax))).toMatchObject({ applied: true });
    await first.node.stop();

    let unsettled = (): number => NaN;
    let unsettledAtStart = NaN;
    const opened = ({ engine }: today.OpenedEvent): void => {
      unsettled = () => engine.stats().unsettled;
      unsettledAtStart = unsettled();
    };
    const purging = { purgeIntervalMs: 200, purgeDelayMs: 2_000 };
    const { client } = await start(released.node, { ...options, ...purging }, { observer: { opened } });
    expect(unsettledAtStart).toBe(commitKeysMax + 1);
    await eventually('the intents and the status are gone', () => unsettled() === 0);
    expect(await client.getMany(keys)).toEqual(keys.map(() => 'new'));
  });
});
