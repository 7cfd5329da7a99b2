/**
 * The contract of a stream: each message arrives once and in order, or the stream ends with an honest outcome. A fault begins at
 * one chunk of the change-over or of the end, and the runs together try every chunk.
 */
import { describe, expect, it } from '@jest/globals';
import { createSeededRandom } from '@kv/testing';

import { changeOverMessages } from '../src/frame-socket.js';
import { longMs, startEnds, textOf, until } from './ends.js';
import { type Fault, faults } from './relay.js';

interface Run {
  readonly tls: boolean;
  readonly tcpFrames: boolean;
  /** The index of the connection that is harmed: 0 is gRPC's, and 1 is the frame socket. */
  readonly target: number;
  readonly fault: Fault;
  readonly direction: 'requests' | 'answers';
  readonly phase: (typeof phases)[number];
  /** How many chunks of the phase pass before the fault begins. */
  readonly step: number;
}

const phases = ['the stream gets busy', 'the caller finishes', 'the node stops'] as const;

describe.each([
  ['in plain text', false],
  ['with TLS', true],
])('%s', (_, tls) => {
  describe.each([
    ['the connection of a stream on gRPC', { tcpFrames: false, target: 0 }],
    ['the gRPC connection beside a frame socket', { tcpFrames: true, target: 0 }],
    ['a frame socket', { tcpFrames: true, target: 1 }],
  ])('%s', (_, place) => {
    it.each(faults.flatMap((fault) => phases.map((phase) => [fault, phase] as const)))(
      'meets a %s while %s',
      async (fault, phase) => {
        const runs = (['requests', 'answers'] as const).map(async (direction) => {
          let step = 0;
          while (await meetsFault({ ...place, tls, fault, direction, phase, step })) step += 1;
          expect(step).toBeGreaterThan(1);
        });
        await Promise.all(runs);
      },
    );
  });
});

/** Takes a stream through its life and checks the contract. Returns false if the phase was over before that step. */
async function meetsFault(run: Run): Promise<boolean> {
  const { tls, tcpFrames, target, fault, direction, phase, step } = run;
  const pings = { keepAliveMs: 500, keepAliveTimeoutMs: 500 };
  const ends = await startEnds({ tls, tcpFrames, client: pings, server: pings, seed: step });
  const { relay, connections, server } = ends;
  const random = createSeededRandom(step);
  const texts = ['first'];
  const results = [ends.call('first')];
  await results[0];
  const stream = ends.sent[0]!.stream!;
  const send = (word = ''): void => {
    if (!stream.isOpen) return;
    texts.push(`${texts.length} ${word}`.padEnd(random.pick([10, 10, 300, 20_000])));
    results.push(ends.call(texts.at(-1)!));
  };

  let chunks = 0;
  const countChunk = (): void => {
    if (chunks++ === step) connections[target]![direction].begin(fault);
  };
  const mainConnection = () => connections[Number(tcpFrames)];
  let chunksLeft = tcpFrames ? 10 : 4;
  relay.onChunk = (connection) => {
    if (connection !== mainConnection()) return;
    if (chunksLeft-- > 0 && phase === 'the stream gets busy') countChunk();
  };
  while (texts.length < changeOverMessages) send();
  // A fault may keep the stream on gRPC, and then no more chunks come on the socket.
  let roundsLeft = 20;
  await until(() => chunksLeft <= 0 || (chunks > step && roundsLeft-- === 0), send);

  if (phase !== 'the stream gets busy') {
    await Promise.all(results);
    relay.onChunk = countChunk;
  }
  send('slow');
  if (phase === 'the node stops') {
    await until(() => ends.received.length === texts.length || chunks > step);
    void server.close(longMs);
    send();
  } else stream.finish();
  const isHarmless = fault === 'delay' || fault === 'split';
  const outcomes = await (isHarmless ? Promise.all(results) : ends.asTimePasses(Promise.all(results)));
  ends.connection.close();
  await until(
    () => server.table.size === 0 && server.frameSockets === 0,
    () => ends.serverTimers.advance(250),
  );

  const received = ends.received.map(textOf);
  const isWrong = (outcome: string, index: number): boolean => {
    if (outcome.endsWith('unknown')) return isHarmless;
    return outcome.endsWith('not-applied') ? index < received.length : outcome !== texts[index];
  };
  expect({
    ...run,
    areRequestsInOrder: received.every((text, index) => text === texts[index]),
    areAnswersInOrder: ends.answers.every((text, index) => text === received[index]),
    wrongOutcomes: outcomes.filter(isWrong),
  }).toEqual({ ...run, areRequestsInOrder: true, areAnswersInOrder: true, wrongOutcomes: [] });
  return chunks > step;
}
