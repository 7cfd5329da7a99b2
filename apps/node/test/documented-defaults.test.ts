import { readFileSync } from 'node:fs';

import { expect, it } from '@jest/globals';

import { readCommandLine } from '../src/configuration/command-line.js';
import { settings } from '../src/configuration/settings.js';

const help = readCommandLine({ argv: ['--help'], environment: {}, readFile: readFileSync, version: '1.2.3' });
const text = help.kind === 'answer' ? help.text : '';
const entries = text.split(/^ {2}(?=--)/m).map((entry) => entry.replaceAll(/\s+/g, ' '));
const withDefault = Object.values(settings).filter(({ byDefault }) => byDefault !== undefined);

it.each(withDefault)('kv-node --help gives the default of --$flag', ({ flag, byDefault }) => {
  expect(entries.find((entry) => entry.startsWith(`--${flag} `))).toContain(`(default: ${byDefault})`);
});
