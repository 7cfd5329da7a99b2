import { describe, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';
import type { Operation } from '@kv/proto';
import { createManualClock, createManualTimers, createSeededRandom } from '@kv/testing';

import type { ClientConnection, ExchangeSink } from '../../transport/transport.js';
import { ClientState } from '../estimates/client-state.js';
import { Member } from '../health/member.js';
import { QueuedRequest } from './request.js';

interface Message {
  readonly operations: readonly Operation[];
  readonly sink: ExchangeSink;
  readonly cancelled: number[];
  answer(...indexes: number[]): void;
}

function openQueue() {
  const clock = createManualClock();
  const timers = createManualTimers(clock);
  const messages: Message[] = [];
  const connection = {
    pingBehindBatches: () => undefined,
    exchange: (operations: readonly Operation[], sink: ExchangeSink) => {
      const cancelled: number[] = [];
      const answer = (...indexes: number[]): void => {
        for (const index of indexes) sink.onResult(index, { id: 0 });
        sink.onResultsEnd();
      };
      messages.push({ operations, sink, cancelled, answer });
      return { cancel: (index: number) => cancelled.push(index) };
    },
  } as unknown as ClientConnection;
  const ports = { clock, timers, random: createSeededRandom(1), client: new ClientState() };
  const queue = new Member('a:1', connection, ports).base.queue;
  const submit = (count: number, bytes = 100): Waiting[] => {
    const requests = Array.from({ length: count }, () => new Waiting(bytes));
    for (const request of requests) queue.add(request);
    return requests;
  };
  /** Ends the turn of the event loop, which an idle queue does not wait for. */
  const turn = async (): Promise<void> => {
    await Promise.resolve();
    timers.runTurn();
  };
  return { queue, timers, messages, submit, turn };
}

class Waiting extends QueuedRequest {
  outcome: unknown = 'waiting';

  leaves(): boolean {
    this.outcome = 'left';
    this.timeoutMs = 1_000;
    return true;
  }

  answered(): void {
    this.outcome = 'answered';
  }

  lost(error: KvError): void {
    this.outcome = error.code;
  }
}

const sizes = (messages: readonly Message[]): number[] => messages.map(({ operations }) => operations.length);

describe('a request queue', () => {
  it('does not conclude from one answer that a later batch of the same turn has arrived', async () => {
    const { queue, submit, messages, turn } = openQueue();
    submit(2, 1_000_000);
    await turn();
    const sentAtMs = queue.nowMs();
    const write = {
      bytes: 1_000_000,
      sentAtMs,
      isWrite: true,
      isTicket: false,
      isPaced: false,
      isWaiting: false,
      isWindowNarrow: false,
    };
    messages[0]!.answer(0);
    expect(queue.line.mayCarry(write, sentAtMs)).toBe(true);
    messages[1]!.answer(0);
    expect(queue.line.mayCarry(write, sentAtMs)).toBe(false);
  });

  it('sends the requests of one turn as one message', async () => {
    const { submit, messages, turn } = openQueue();
    submit(3);
    submit(2);
    expect(messages).toEqual([]);
    await turn();
    submit(1);
    await turn();
    expect(sizes(messages)).toEqual([5, 1]);
  });

  it('sends at once while idle, and once per turn while requests are in flight', async () => {
    const { submit, messages, turn } = openQueue();
    submit(2);
    await Promise.resolve();
    expect(sizes(messages)).toEqual([2]);
    submit(1);
    await Promise.resolve();
    submit(1);
    expect(sizes(messages)).toEqual([2]);
    await turn();
    expect(sizes(messages)).toEqual([2, 2]);
  });

  it('sends the parts of a two-owner request at once with the queued requests, even while busy', async () => {
    const { queue, submit, messages, turn } = openQueue();
    submit(2);
    await turn();
    submit(3);
    for (let part = 0; part < 2; part += 1) queue.add(new Waiting(100), true);
    expect(sizes(messages)).toEqual([2]);
    await Promise.resolve();
    expect(sizes(messages)).toEqual([2, 5]);
    await turn();
    submit(1);
    await turn();
    expect(sizes(messages)).toEqual([2, 5, 1]);
  });

  it('holds requests back while four messages are in flight, until one is half answered', async () => {
    const { submit, messages, turn } = openQueue();
    for (const count of [4, 4, 4, 4, 5, 6]) {
      submit(count);
      await turn();
    }
    expect(sizes(messages)).toEqual([4, 4, 4, 4]);
    messages[2]!.answer(0);
    await turn();
    expect(messages).toHaveLength(4);
    messages[2]!.answer(3);
    await turn();
    expect(sizes(messages)).toEqual([4, 4, 4, 4, 11]);
  });

  it('stops waiting for slow messages after 20 ms, and leaves no timer behind', async () => {
    const { submit, messages, turn, timers } = openQueue();
    for (let count = 0; count < 5; count += 1) {
      submit(1);
      await turn();
    }
    expect(messages).toHaveLength(4);
    timers.advance(20);
    expect(messages).toHaveLength(5);
    for (const message of messages) message.answer(0);
    expect(timers.pending).toBe(0);
  });

  it('limits a message by its operations and its bytes, but sends a larger single request', async () => {
    const { submit, messages, turn } = openQueue();
    submit(1_030);
    await turn();
    expect(sizes(messages)).toEqual([1_024, 6]);
    messages[0]!.answer(...Array.from({ length: 1_024 }, (_, index) => index));
    submit(4, 250_000);
    submit(1, 1_000_000);
    await turn();
    expect(sizes(messages)).toEqual([1_024, 6, 2, 2, 1]);
  });

  it('drops a withdrawn request if it is unsent, and cancels it at the node if it was sent', async () => {
    const { queue, submit, messages, turn } = openQueue();
    const [first, second] = submit(2);
    queue.withdraw(first!);
    await turn();
    expect(sizes(messages)).toEqual([1]);
    queue.withdraw(second!);
    expect(messages[0]!.cancelled).toEqual([0]);
    messages[0]!.answer(0);
    expect([first!.outcome, second!.outcome]).toEqual(['waiting', 'left']);
  });

  it('fails the unanswered requests of a failed message, and only those', async () => {
    const { submit, messages, turn } = openQueue();
    const requests = submit(3);
    await turn();
    messages[0]!.answer(1);
    messages[0]!.sink.onFailure(new KvError('unavailable', 'lost', { outcome: 'unknown' }));
    expect(requests.map(({ outcome }) => outcome)).toEqual(['unavailable', 'answered', 'unavailable']);
  });
});
