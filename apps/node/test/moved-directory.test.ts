/** A node on the real file system, whose data directory is moved while it runs. */
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { ChangeRequest } from '@kv/proto';
import { nodeFileSystem } from '@kv/storage';

import type { NodePorts } from '../src/index.js';
import { startGrpcNode } from './grpc-node.js';

const lost = { message: expect.stringContaining('no longer the directory that was opened') };
let root = '';
let data = '';

beforeEach(() => {
  root = fs.mkdtempSync(join(tmpdir(), 'kv-moved-'));
  data = join(root, 'data');
});

afterEach(() => fs.rmSync(root, { recursive: true }));

const start = (dataDirectory: string, ports: Partial<NodePorts> = {}) =>
  startGrpcNode({ dataDirectory }, { fileSystem: nodeFileSystem(), ...ports });
const namesIn = (directory: string) => fs.readdirSync(directory, { recursive: true, encoding: 'utf8' });
const locksIn = (directory: string) => namesIn(directory).filter((name) => name.includes('LOCK'));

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
      message: expect.stringContaining('LevelDB'),
    });
    expect(namesIn(data)).toEqual(['MANIFEST-000002']);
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
