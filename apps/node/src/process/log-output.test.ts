import { describe, expect, it } from '@jest/globals';

import { logCharactersWaitingMax } from '../limits.js';
import { LogOutput } from './log-output.adapter.js';

/** Fakes a standard output that accepts bytes only when the test calls `take`. */
function createSink() {
  const taken: string[] = [];
  let take: (bytesMax?: number) => void = () => undefined;
  return {
    text: () => taken.join(''),
    take: (bytesMax?: number) => take(bytesMax),
    sink: (bytes: Buffer, done: (bytesTaken: number) => void) => {
      take = (bytesMax = bytes.length) => {
        taken.push(bytes.subarray(0, bytesMax).toString());
        done(Math.min(bytesMax, bytes.length));
      };
    },
  };
}

describe('the log', () => {
  it('keeps what standard output has not taken yet, then loses lines and says how many', () => {
    const { sink, take, text } = createSink();
    const lost: number[] = [];
    const output = new LogOutput(sink, (lines) => lost.push(lines));
    output.write('first\n');
    const long = `${'x'.repeat(logCharactersWaitingMax - 1)}\n`;
    for (const line of [long, 'lost\n', 'lost, too\n']) output.write(line);
    expect(lost).toEqual([]);
    take();
    expect(lost).toEqual([2]);
    take();
    expect(text()).toBe(`first\n${long}`);
  });

  it('goes on behind a disk that was full, on a line of its own', () => {
    const { sink, take, text } = createSink();
    const lost: number[] = [];
    const output = new LogOutput(sink, (lines) => lost.push(lines));
    output.write('cut here\n');
    take(3);
    take();
    output.write('refused\n');
    take(0);
    output.write('whole\n');
    take();
    expect(text()).toBe('cut\nwhole\n');
    expect(lost).toEqual([1, 1]);
  });
});
