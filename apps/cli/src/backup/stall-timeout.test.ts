import { once } from 'node:events';
import { PassThrough, type Readable } from 'node:stream';

import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';

import { StalledError, withStallTimeout } from './stall-timeout.js';

beforeEach(() => void jest.useFakeTimers({ doNotFake: ['nextTick'] }));
afterEach(() => void jest.useRealTimers());

/** Sends a request to a store that reads only what the test reads, and never answers. */
function sendUnanswered(bytes: Buffer | undefined) {
  const handle = jest.fn((_: { body: Readable }, { abortSignal }: { abortSignal: AbortSignal }) =>
    once(abortSignal, 'abort').then(() => Promise.reject(new Error('aborted'))),
  );
  const result = withStallTimeout({ handle } as never).handle({ body: bytes });
  const [{ body }, { abortSignal }] = handle.mock.calls[0]!;
  return { result, body, abortSignal };
}

it('ends a request that gets no answer', async () => {
  const { result } = sendUnanswered(undefined);
  jest.advanceTimersByTime(60_000);
  await expect(result).rejects.toThrow(StalledError);
});

it('continues a slow upload, allows for the send buffer, and ends the upload once it stalls', async () => {
  const bytes = Buffer.alloc(4_000_000, 'abc');
  const { result, body, abortSignal } = sendUnanswered(bytes);
  const chunks: Buffer[] = [];
  for await (const chunk of body) {
    chunks.push(chunk as Buffer);
    jest.advanceTimersByTime(30_000);
  }
  jest.advanceTimersByTime(120_000);
  expect(abortSignal.aborted).toBe(false);
  expect(Buffer.concat(chunks).equals(bytes)).toBe(true);
  jest.runAllTimers();
  await expect(result).rejects.toThrow(StalledError);
});

it('continues a slow download, and ends it once it stalls', async () => {
  const body = Object.assign(new PassThrough(), { socket: new PassThrough() });
  await withStallTimeout({ handle: () => Promise.resolve({ response: { body } }) }).handle({});
  for (let chunks = 0; chunks < 10; chunks += 1) {
    jest.advanceTimersByTime(50_000);
    body.socket.emit('data', 'x');
  }
  expect(body.destroyed).toBe(false);
  jest.advanceTimersByTime(60_000);
  await expect(body.toArray()).rejects.toMatchObject({ name: 'StalledError', code: 'ECONNRESET' });
});

it('ends an upload that is answered before its body is read', async () => {
  const body = Object.assign(new PassThrough(), { socket: new PassThrough() });
  const handle = jest.fn(() => Promise.resolve({ response: { body } }));
  await withStallTimeout({ handle }).handle({ body: Buffer.alloc(1_000_000) });
  await once(body.end().resume(), 'close');
  expect(handle.mock.calls).toMatchObject([[{}, { abortSignal: { aborted: true } }]]);
});
