import { describe, expect, it } from '@jest/globals';
import { ScanRequest } from '@kv/proto';
import type { Coordinator } from '@kv/replication';
import { createManualClock, createManualTimers, createRecordingLogger, ticking } from '@kv/testing';

import { clientBytesMax, inFlightBytesMax, requestOverheadBytes } from '../limits.js';
import { localPrincipal } from '../security/principal.js';
import { createKvService } from '../server/kv-service.js';
import { runOperation } from '../server/single-call.js';
import { systemLoopDelay } from '../system/loop-delay.adapter.js';
import { createLoadShedder } from './load-shedder.js';
import { WorkLimit } from './work-limit.js';

const options = { bytesMax: 100, retryAfterMs: 30 };
const overloaded = { code: 'overloaded', outcome: 'not-applied', retryAfterMs: 30 };

describe('load shedding', () => {
  it('takes bytes up to its bound, and again once they were given back', () => {
    const shedder = createLoadShedder(options);
    shedder.take(60);
    shedder.take(40);
    expect(() => shedder.take(1)).toThrow(expect.objectContaining(overloaded));
    shedder.give(60);
    shedder.take(60);
  });

  it('leaves room for others beside a client that sends large values', () => {
    const shedder = createLoadShedder({ ...options, bytesMax: inFlightBytesMax });
    const [greedy, other] = [1, 2].map(() => ({ requestsUnderWay: 0, bytesUnderWay: 0 }));
    const large = requestOverheadBytes + clientBytesMax;
    shedder.take(large, greedy);
    expect(() => shedder.take(requestOverheadBytes + 1, greedy)).toThrow(expect.objectContaining(overloaded));
    shedder.take(large, other);
    shedder.give(large, greedy);
    shedder.take(large, greedy);
  });

  it('takes a single request however large it is', () => {
    const shedder = createLoadShedder(options);
    shedder.take(1_000);
    expect(() => shedder.take(1)).toThrow(expect.objectContaining(overloaded));
  });
});

it('a scan counts for as long as somebody reads it', async () => {
  // oxlint-disable-next-line typescript/require-await -- the scan of a coordinator is one
  const scan = async function* () {
    yield { entries: [], next: undefined };
  };
  const coordinator = { submit: {}, scan, check: { scan: () => undefined } } as unknown as Coordinator;
  const shedder = createLoadShedder({ ...options, bytesMax: requestOverheadBytes });
  const workLimit = new WorkLimit({ clock: ticking.clock, timers: ticking.timers });
  const ports = {
    coordinator,
    shedder,
    workLimit,
    engine: { largeRecordBytes: () => 0 },
    timers: ticking.timers,
    logger: createRecordingLogger(),
  };
  const kv = createKvService({ requestTimeoutMs: 1_000 }, ports);
  const context = { signal: new AbortController().signal, metadata: new Map<string, string>() };
  const begin = () => kv.scan(ScanRequest.fromPartial({}), context)[Symbol.asyncIterator]();
  const first = begin();
  await first.next();
  await expect(begin().next()).rejects.toMatchObject(overloaded);
  await first.return?.();
  await begin().next();
});

describe('a touch of a large value', () => {
  const valueBytes = 2 ** 20;
  const requestBytes = requestOverheadBytes + 1;

  /** Returns a function that sends touches to a node on which no update ever ends. */
  function startNode() {
    const clock = createManualClock();
    const timers = createManualTimers(clock);
    const kv = createKvService(
      { requestTimeoutMs: 1_000 },
      {
        coordinator: {
          submit: { update: () => ({ abandon: () => undefined }) },
          heldKeys: { isEmpty: true },
        } as unknown as Coordinator,
        shedder: createLoadShedder({ ...options, bytesMax: Infinity }),
        workLimit: new WorkLimit({ clock, timers }),
        engine: { largeRecordBytes: () => valueBytes },
        timers,
        logger: createRecordingLogger(),
      },
    );
    const client = { requestsUnderWay: 0, bytesUnderWay: 0 };
    const caller = { metadata: new Map<string, string>(), principal: { ...localPrincipal, client } };
    const request = { key: Buffer.from('k'), ttlMs: 0 };
    const touch = () =>
      runOperation(kv, 'touch', request, { ...caller, signal: new AbortController().signal });
    return { client, touch };
  }

  it('pays for the value that it stores again, in time and in memory', () => {
    const { client, touch } = startNode();
    for (let count = 0; count < 48; count += 1) void touch();
    // One touch has begun and holds its value. The others wait for the work limit.
    expect(client).toEqual({ requestsUnderWay: 48, bytesUnderWay: 48 * requestBytes + valueBytes });
  });

  it('is refused while there is no room for the value, and then holds nothing', async () => {
    const { client, touch } = startNode();
    client.bytesUnderWay = clientBytesMax - valueBytes / 2;
    await expect(touch()).rejects.toMatchObject(overloaded);
    expect(client).toEqual({ requestsUnderWay: 0, bytesUnderWay: clientBytesMax - valueBytes / 2 });
    client.bytesUnderWay = 0;
    void touch();
    expect(client.bytesUnderWay).toBe(requestBytes + valueBytes);
  });
});

describe('the delay of the event loop', () => {
  it('is seen when turns are long', async () => {
    const delay = systemLoopDelay();
    delay.currentMs();
    let seenMs = 0;
    while (seenMs < 20) {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 60);
      await ticking.sleep(1);
      seenMs = delay.currentMs();
    }
    expect(seenMs).toBeGreaterThanOrEqual(20);
  });
});
