import { pipeline } from 'node:stream/promises';

import { describe, expect, it } from '@jest/globals';

import { syncingStream } from './syncing-stream.js';

const mebibyte = Buffer.alloc(1024 * 1024);

function write({ mebibytes, failingCall }: { mebibytes: number; failingCall?: string }) {
  const calls: string[] = [];
  let written = 0;
  const call = (name: string) => () => {
    calls.push(`${name} at ${written}`);
    return calls.at(-1) === failingCall ? Promise.reject(new Error('EIO')) : Promise.resolve();
  };
  const appendFile = ({ length }: string | Uint8Array) => {
    written += length / mebibyte.length;
    return Promise.resolve();
  };
  const stream = syncingStream({ appendFile, sync: call('sync'), close: call('close') }, 1);
  return { calls, ended: pipeline(new Array<Buffer>(mebibytes).fill(mebibyte).values(), stream) };
}

describe('a large file that is exported to', () => {
  it('is synced as it grows, and once more before it is closed', async () => {
    const { calls, ended } = write({ mebibytes: 20 });
    await ended;
    expect(calls).toEqual(['sync at 8', 'sync at 16', 'sync at 20', 'close at 20']);
  });

  it.each(['sync at 8', 'sync at 16', 'sync at 20', 'close at 20'])(
    'fails and is closed if only the %s MiB fails',
    async (failingCall) => {
      const { calls, ended } = write({ mebibytes: 20, failingCall });
      await expect(ended).rejects.toThrow('EIO');
      expect(calls.at(-1)).toMatch(/^close/);
    },
  );
});
