import { describe, expect, it } from '@jest/globals';
import { createManualClock, createManualTimers } from '@kv/testing';

import type { ClientConnection } from '../../transport/transport.js';
import { RoundTrip } from '../estimates/round-trip.js';
import { StreamMonitor } from './stream-monitor.js';

function setUp() {
  const clock = createManualClock();
  const timers = createManualTimers(clock);
  const events: string[] = [];
  const ping = {
    isAnswered: false,
    answerSpare: (): void => undefined,
    openSpare(onAnswer: () => void) {
      events.push('spare');
      ping.answerSpare = onAnswer;
    },
    changeOver: () => events.push('change-over'),
    close: () => events.push('close'),
  };
  const pingStream = () => {
    events.push('ping');
    return ping;
  };
  const connection = { pingStream } as unknown as ClientConnection;
  const monitor = new StreamMonitor(connection, { roundTrip: new RoundTrip() }, { clock, timers });
  monitor.isOn = true;
  const send = (bytes = 100) => {
    const batch = { sentAtMs: clock.monotonicMs(), bytes };
    monitor.sent(batch);
    return batch;
  };
  const answer = (batch: ReturnType<typeof send>): void => {
    monitor.ended(batch);
    monitor.heard(clock.monotonicMs());
  };
  /** Lets time pass, and returns what the monitor has done meanwhile. */
  const pass = async (ms: number): Promise<string[]> => {
    for (let passedMs = 0; passedMs <= ms; passedMs += 50) {
      if (passedMs > 0) timers.advance(50);
      await new Promise(setImmediate);
    }
    return events.splice(0);
  };
  return { monitor, ping, send, answer, pass };
}

describe('a stream behind a proxy', () => {
  it('is pinged after a silent second, and is replaced only by a spare that has answered', async () => {
    const { ping, send, pass } = setUp();
    send();
    expect(await pass(950)).toEqual([]);
    expect(await pass(2_050)).toEqual(['ping', 'spare', 'spare']);
    ping.answerSpare();
    expect(await pass(50)).toEqual(['change-over', 'close']);
  });

  it('is not pinged while it answers, or owes no answer', async () => {
    const { send, answer, pass } = setUp();
    for (let round = 0; round < 5; round += 1) {
      const batch = send();
      expect(await pass(600)).toEqual([]);
      answer(batch);
    }
    expect(await pass(5_000)).toEqual([]);
  });

  it('is pinged if it falls silent after answering only some of its batches', async () => {
    const { send, answer, pass } = setUp();
    answer([send(), send()][0]!);
    expect(await pass(1_000)).toEqual(['ping']);
  });

  it('is kept if it answers the ping, however long its operation takes', async () => {
    const { ping, send, pass } = setUp();
    send();
    ping.isAnswered = true;
    expect(new Set(await pass(10_000))).toEqual(new Set(['ping', 'close']));
  });

  it('is kept if it answers just after the spare, as a node that resumes does', async () => {
    const { ping, send, pass } = setUp();
    send();
    await pass(2_000);
    ping.answerSpare();
    await pass(0);
    ping.isAnswered = true;
    expect(await pass(50)).toEqual(['close']);
  });

  it('leads to at most ten spare streams if its request was withdrawn', async () => {
    const { monitor, send, pass } = setUp();
    monitor.ended(send());
    expect(await pass(30_000)).toEqual(['ping', ...Array<string>(10).fill('spare'), 'close']);
  });

  it('leads to no spare stream while an upload may still be travelling at 256 kbit/s', async () => {
    const { send, pass } = setUp();
    send(320_000);
    expect(await pass(10_950)).toEqual(['ping']);
    expect(await pass(50)).toEqual(['spare']);
  });

  it('does not wait for an upload that was withdrawn, or was sent after the ping', async () => {
    const { monitor, send, pass } = setUp();
    const upload = send(8_000_000);
    expect(await pass(4_500)).toEqual(['ping']);
    monitor.ended(upload);
    send(8_000_000);
    expect(await pass(500)).toEqual(['spare']);
  });

  it('is not pinged once the client is closed', async () => {
    const { monitor, send, pass } = setUp();
    send();
    monitor.close();
    expect(await pass(5_000)).toEqual([]);
  });
});

it("never pings a stream at a member's own address", async () => {
  const { monitor, send, pass } = setUp();
  monitor.isOn = false;
  send();
  expect(await pass(5_000)).toEqual([]);
});
