import { readdirSync, readFileSync, writeFileSync } from 'node:fs';

import { describe, expect, it } from '@jest/globals';

import { playScenario } from './model/scenario.js';

/**
 * The scenarios are in testdata/*.txt. KV_TEST_REWRITE=1 rewrites them with what the cores decide now, so
 * that you can review the diff.
 */
const folder = new URL('../testdata/', import.meta.url);

describe('scenarios', () => {
  it.each(readdirSync(folder))('%s', (name) => {
    const file = new URL(name, folder);
    const text = readFileSync(file, 'utf8');
    const played = playScenario(text);
    if (process.env['KV_TEST_REWRITE'] === '1') writeFileSync(file, played);
    else expect(played).toBe(text);
    expect(played.split('----').length).toBeGreaterThan(10);
  });

  it('a changed decision is noticed', () => {
    const scenario = 'write to a b c, 2 needed, timestamp 10\n----\nsend round 1, timestamp 10, to a b\n';
    expect(playScenario(scenario)).not.toBe(scenario);
  });
});
