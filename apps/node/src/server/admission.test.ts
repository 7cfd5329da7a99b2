import { describe, expect, it } from '@jest/globals';
import { ScanRequest } from '@kv/proto';
import type { Coordinator } from '@kv/replication';
import { systemTimers } from '@kv/storage';
import { createRecordingLogger } from '@kv/testing';

import { admittedBytesMax, clientBytesMax, requestOverheadBytes } from '../limits.js';
import { createKvService } from './kv-service.js';
import { createAdmission } from './admission.js';
import { systemLoopDelay } from './loop-delay.adapter.js';

const options = { bytesMax: 100, delayMsMax: 200, retryAfterMs: 30 };
const overloaded = { code: 'overloaded', outcome: 'not-applied', retryAfterMs: 30 };

describe('admission', () => {
  it('takes bytes up to its bound, and again once they were given back', () => {
    const admission = createAdmission(options, {});
    admission.take(60);
    admission.take(40);
    expect(() => admission.take(1)).toThrow(expect.objectContaining(overloaded));
    admission.give(60);
    admission.take(60);
  });

  it('leaves room for others beside a client that sends large values', () => {
    const admission = createAdmission({ ...options, bytesMax: admittedBytesMax }, {});
    const [greedy, other] = [1, 2].map(() => ({ requestsUnderWay: 0, bytesUnderWay: 0 }));
    const large = requestOverheadBytes + clientBytesMax;
    admission.take(large, greedy);
    expect(() => admission.take(requestOverheadBytes + 1, greedy)).toThrow(
      expect.objectContaining(overloaded),
    );
    admission.take(large, other);
    admission.give(large, greedy);
    admission.take(large, greedy);
  });

  it('takes a single request however large it is', () => {
    const admission = createAdmission(options, {});
    admission.take(1_000);
    expect(() => admission.take(1)).toThrow(expect.objectContaining(overloaded));
  });

  it('refuses while turns take too long, unless the node has nothing to do', () => {
    let delayMs = 201;
    const admission = createAdmission(options, { loopDelay: { currentMs: () => delayMs } });
    admission.take(10);
    expect(() => admission.take(1)).toThrow(expect.objectContaining(overloaded));
    delayMs = 200;
    admission.take(1);
  });

  it('looks at turns now and then while all is well, and with each request once they take too long', () => {
    let delayMs = 0;
    let looks = 0;
    const currentMs = (): number => {
      looks += 1;
      return delayMs;
    };
    const admission = createAdmission({ ...options, bytesMax: 1_000 }, { loopDelay: { currentMs } });
    for (let request = 0; request < 100; request += 1) admission.take(1);
    expect(looks).toBeLessThan(20);
    delayMs = 201;
    let refused = 0;
    for (let request = 0; request < 100; request += 1) {
      try {
        admission.take(1);
      } catch {
        refused += 1;
      }
    }
    // Sixteen at most come in before it looks.
    expect(refused).toBeGreaterThanOrEqual(84);
    delayMs = 0;
    admission.take(1);
  });
});

it('a scan counts for as long as somebody reads it', async () => {
  // eslint-disable-next-line @typescript-eslint/require-await -- the scan of a coordinator is one
  const scan = async function* () {
    yield { entries: [], next: undefined };
  };
  const coordinator = { submit: {}, scan, check: { scan: () => undefined } } as unknown as Coordinator;
  const admission = createAdmission({ ...options, bytesMax: requestOverheadBytes }, {});
  const ports = { coordinator, admission, timers: systemTimers(), logger: createRecordingLogger() };
  const kv = createKvService({ requestTimeoutMs: 1_000 }, ports);
  const context = { signal: new AbortController().signal, metadata: new Map<string, string>() };
  const begin = () => kv.scan(ScanRequest.fromPartial({}), context)[Symbol.asyncIterator]();
  const first = begin();
  await first.next();
  await expect(begin().next()).rejects.toMatchObject(overloaded);
  await first.return?.();
  await begin().next();
});

describe('the delay of the event loop', () => {
  it('is seen when turns are long', async () => {
    const delay = systemLoopDelay();
    delay.currentMs();
    let seenMs = 0;
    while (seenMs < 20) {
      const untilMs = performance.now() + 60;
      while (performance.now() < untilMs);
      await new Promise((resolve) => setTimeout(resolve, 1));
      seenMs = delay.currentMs();
    }
    expect(seenMs).toBeGreaterThanOrEqual(20);
  });
});
