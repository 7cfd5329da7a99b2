import { describe, expect, it } from '@jest/globals';
import { createMemoryFileSystem } from '@kv/testing';

import { smallWriteBytesMax } from '../limits.js';
import { withZerosAhead } from './zeros-ahead.js';

async function setUp(capacityBytes = Infinity) {
  const disk = createMemoryFileSystem({ capacityBytes });
  await disk.makeDirectory('/d');
  const truncated: number[] = [];
  const truncate = (bytes: number) => Promise.resolve(void truncated.push(bytes));
  const file = withZerosAhead(await disk.create('/d/log'), { zeros: new Uint8Array(100), truncate });
  let position = 0;
  const append = async (bytes: number) => {
    const taken = await file.writev([new Uint8Array(bytes).fill(1)], position);
    position += taken;
    return [taken, await (await disk.openForRead('/d/log')).size()];
  };
  return { file, append, truncated };
}

describe('a log with zeros ahead', () => {
  it('grows only now and then, and is cut to its data when it is closed', async () => {
    const { file, append, truncated } = await setUp();
    expect(await append(8)).toEqual([8, 8]);
    expect(await append(40)).toEqual([40, 148]);
    expect(await append(100)).toEqual([100, 148]);
    expect(await append(8)).toEqual([8, 256]);
    await file.close();
    expect(truncated).toEqual([156]);
  });

  it('gets no zeros after a large write', async () => {
    const { file, append, truncated } = await setUp();
    await append(8);
    await append(8);
    expect(await append(smallWriteBytesMax + 8)).toEqual([smallWriteBytesMax + 8, smallWriteBytesMax + 24]);
    await file.close();
    expect(truncated).toEqual([]);
  });

  it('uses a nearly full disk to its last byte', async () => {
    const { append } = await setUp(60);
    await append(8);
    expect(await append(40)).toEqual([40, 60]);
    expect(await append(8)).toEqual([8, 60]);
    expect(await append(8)).toEqual([4, 60]);
    await expect(append(4)).rejects.toMatchObject({ code: 'ENOSPC' });
  });
});
