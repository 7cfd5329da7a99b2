/** A node on the real file system, whose data directory is moved while it runs. */
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { ChangeRequest } from '@kv/proto';
import { nodeFileSystem, open, type StorageEngine } from '@kv/storage';

import type { NodePorts } from '../src/index.js';
import { startGrpcNode } from './grpc-node.js';

const lost = { message: expect.stringContaining('no longer the directory that was opened') };
const home = process.cwd();
let root = '';
let data = '';

beforeEach(() => {
  root = fs.mkdtempSync(join(tmpdir(), 'kv-moved-'));
  data = join(root, 'data');
});

afterEach(() => {
  process.chdir(home);
  fs.rmSync(root, { recursive: true });
});

const start = (dataDirectory: string, ports: Partial<NodePorts> = {}) =>
  startGrpcNode({ dataDirectory }, { fileSystem: nodeFileSystem(), ...ports });
const namesIn = (directory: string) => fs.readdirSync(directory, { recursive: true, encoding: 'utf8' });
const locksIn = (directory: string) => namesIn(directory).filter((name) => name.includes('LOCK'));

async function startWithEngine(dataDirectory: string) {
  const onFatal = jest.fn();
  const engines: StorageEngine[] = [];
  const engine = (opened: StorageEngine): StorageEngine => (engines[0] = opened);
  const { node } = await startGrpcNode(
    { dataDirectory },
    { fileSystem: nodeFileSystem(), onFatal },
    { engine },
  );
  return { node, onFatal, engine: engines[0]! };
}

(process.platform === 'linux' ? describe : describe.skip)('a node', () => {
  it('writes nothing into the directory that has replaced its own, and reports that as fatal', async () => {
    let onFatal: NodePorts['onFatal'];
    const fatal = new Promise<Error>((resolve) => (onFatal = resolve));
    const { node, logger } = await start(data, { onFatal });
    fs.renameSync(data, join(root, 'aside'));
    fs.mkdirSync(join(data, 'store'), { recursive: true });
    // A new member changes view.json.
    const request = ChangeRequest.create({ add: { id: 'b', address: '127.0.0.1:1', weight: 1 } });
    await node.change(request).catch(() => undefined);

    expect(await fatal).toMatchObject(lost);
    expect(logger.messages('error')).toContainEqual(lost.message);
    // Stopping fails only if a file remains to be written.
    await node.stop({ drainMs: 0 }).catch(() => undefined);
    expect(namesIn(data)).toEqual(['store']);
    expect(locksIn(join(root, 'aside'))).toEqual([]);
  });

  it.each<[string, (store: string) => void]>([
    ['was moved', (store) => fs.renameSync(store, join(root, 'aside'))],
    ['has another manifest', (store) => fs.writeFileSync(join(store, 'MANIFEST'), 'another')],
  ])('fails as soon as a checkpoint finds that its store %s, and frees its locks', async (_, change) => {
    const { node, engine, onFatal } = await startWithEngine(data);
    change(join(data, 'store'));
    await expect(engine.snapshot()).rejects.toMatchObject(lost);
    expect(onFatal).toHaveBeenCalledTimes(1);
    await node.stop({ drainMs: 0 }).catch(() => undefined);
    expect(locksIn(root)).toEqual([]);
  });

  it('goes on after its working directory was renamed', async () => {
    fs.mkdirSync(join(root, 'app'));
    process.chdir(join(root, 'app'));
    const { node, engine, onFatal } = await startWithEngine('data');
    fs.renameSync(join(root, 'app'), join(root, 'aside'));
    await engine.snapshot();
    await node.stop({ drainMs: 0 });
    expect(onFatal).not.toHaveBeenCalled();
    expect(locksIn(root)).toEqual([]);
  });

  it("refuses an embedded store's directory untouched, and names the commands that copy it", async () => {
    await (await open(data)).close();
    fs.utimesSync(data, 1, 1);
    await expect(start(data)).rejects.toMatchObject({
      reason: 'data-directory',
      message: expect.stringContaining(`kv storage dump ${data} | kv import`),
    });
    expect(fs.statSync(data).mtimeMs).toBe(1000);
  });

  it('leaves a directory that open refuses untouched, and a store that is no data directory', async () => {
    await (await start(data)).node.stop({ drainMs: 0 });
    fs.utimesSync(data, 1, 1);
    await expect(open(data)).rejects.toThrow('the data of a node');
    await expect(open(data, { readOnly: true })).rejects.toThrow('the data of a node');
    await expect(start(join(data, 'store'))).rejects.toThrow('the directory that holds node.json');
    expect(fs.statSync(data).mtimeMs).toBe(1000);
  });

  it('shares a directory that already holds an embedded store too', async () => {
    await (await start(data)).node.stop({ drainMs: 0 });
    await (await open(join(root, 'embedded'))).close();
    fs.cpSync(join(root, 'embedded'), data, { recursive: true });
    await (await open(data)).close();
    await expect((await start(data)).node.stop({ drainMs: 0 })).resolves.toBeUndefined();
  });

  it("starts beside another program's MANIFEST", async () => {
    fs.writeFileSync(join(root, 'MANIFEST'), 'README.md');
    await expect((await start(root)).node.stop({ drainMs: 0 })).resolves.toBeUndefined();
  });

  it('stays with its directory when a symbolic link is repointed', async () => {
    const [link, other] = [join(root, 'link'), join(root, 'other')];
    fs.mkdirSync(data);
    fs.mkdirSync(join(other, 'store'), { recursive: true });
    fs.symlinkSync(data, link);
    const { node } = await start(link);
    fs.unlinkSync(link);
    fs.symlinkSync(other, link);

    await node.stop({ drainMs: 0 });
    expect(namesIn(other)).toEqual(['store']);
    expect(locksIn(data)).toEqual([]);
  });

  it('refuses the directory of a LevelDB database untouched', async () => {
    fs.mkdirSync(data);
    fs.writeFileSync(join(data, 'MANIFEST-000002'), '');
    await expect(start(data)).rejects.toMatchObject({
      reason: 'data-directory',
      message: expect.stringMatching(/LevelDB.*@kv\/level shows$/),
    });
    expect(namesIn(data)).toEqual(['MANIFEST-000002']);
  });

  it.each([
    ['of another program', 'mine', /belongs to another program.*remove the file$/],
    ['that is empty', '', /remove it if none has$/],
  ])('refuses a LOCK %s without the advice to start anew', async (_, content, message) => {
    fs.mkdirSync(data);
    fs.writeFileSync(join(data, 'LOCK'), content);
    await expect(start(data)).rejects.toThrow(message);
  });

  it('starts again beside the files of a LevelDB database', async () => {
    const first = await start(data);
    await first.node.stop({ drainMs: 0 });
    fs.writeFileSync(join(data, 'MANIFEST-000002'), '');
    const { node } = await start(data);
    expect(node.clusterId).toBe(first.node.clusterId);
    await node.stop({ drainMs: 0 });
  });
});
