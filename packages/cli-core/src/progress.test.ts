import { PassThrough } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';

import { describe, expect, it } from '@jest/globals';

import { createOutput } from './output.js';
import { createProgress, type ProgressOptions, type ProgressState } from './progress.js';

function progressOn(
  { isTTY, TERM = 'xterm' }: { isTTY: boolean; TERM?: string },
  options: Omit<ProgressOptions, 'err' | 'state'>,
  state: ProgressState,
) {
  const stderr = Object.assign(new PassThrough(), { isTTY, columns: 80 });
  const chunks: Buffer[] = [];
  stderr.on('data', (chunk: Buffer) => chunks.push(chunk));
  let nowMs = 0;
  let sleeper: { untilMs: number; wake: () => void } | undefined;
  const sleep = (delayMs: number) =>
    new Promise<void>((wake) => (sleeper = { untilMs: nowMs + delayMs, wake }));
  const progress = createProgress(
    { stderr, nowMs: () => nowMs, sleep },
    { err: createOutput(stderr, { TERM }), ...options, state: () => state },
  );
  const pass = async (delayMs: number): Promise<void> => {
    nowMs += delayMs;
    if (sleeper !== undefined && sleeper.untilMs <= nowMs) sleeper.wake();
    await nextTurn();
  };
  return { progress, pass, shown: () => chunks.join('') };
}

describe('the progress of a phase', () => {
  it('shows the name, the share and the time left on a terminal', async () => {
    const { progress, pass, shown } = progressOn(
      { isTTY: true },
      { phase: 'importing' },
      { done: 1, total: 4, text: 'imported 7' },
    );
    await pass(30_000);
    progress.stop();
    expect(shown()).toContain('██░░░░░░░░ importing 25 %, 1m 30s left: imported 7');
  });

  it('never hides the cursor, which Ctrl-Z would leave hidden', async () => {
    const { progress, pass, shown } = progressOn({ isTTY: true }, {}, { text: 'imported 7' });
    await pass(0);
    progress.stop();
    expect(shown()).toContain('imported 7');
    expect(shown()).not.toContain('\u001b[?25l');
  });

  it('prints lines without escape codes on a dumb terminal', async () => {
    const { progress, pass, shown } = progressOn({ isTTY: true, TERM: 'dumb' }, {}, { text: 'imported 7' });
    await progress.report('line 8: invalid');
    await pass(10_000);
    progress.stop();
    expect(shown()).toBe('line 8: invalid\nimported 7\n');
  });

  it('prints a line every ten seconds if asked to, even while nothing advances, until it is stopped', async () => {
    const { progress, pass, shown } = progressOn(
      { isTTY: false },
      { phase: 'checking', printsLines: true },
      { done: 1, total: 2, text: '5 lines' },
    );
    await pass(9_999);
    expect(shown()).toBe('');
    await pass(1);
    await pass(10_000);
    progress.stop();
    await pass(10_000);
    expect(shown()).toBe('checking 50 %, 10s left: 5 lines\nchecking 50 %, 20s left: 5 lines\n');
  });

  it('has no share and no time left without a total', async () => {
    const { pass, shown } = progressOn(
      { isTTY: false },
      { phase: 'importing', printsLines: true },
      { done: 1, text: 'imported 7' },
    );
    await pass(10_000);
    expect(shown()).toBe('importing: imported 7\n');
  });

  it('prints nothing without a terminal unless asked to', async () => {
    const { pass, shown } = progressOn(
      { isTTY: false },
      { phase: 'importing' },
      { done: 1, total: 2, text: 'imported 7' },
    );
    await pass(10_000);
    expect(shown()).toBe('');
  });
});
