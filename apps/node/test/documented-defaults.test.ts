import { readFileSync } from 'node:fs';

import { expect, it } from '@jest/globals';

import { settings } from '../src/configuration/settings.js';

const text = readFileSync(new URL('../../../docs/OPERATING.md', import.meta.url), 'utf8');
const documented = new Map(
  [...text.matchAll(/^\| `--([a-z-]+).*?\|(.*?)\|/gm)].map(([, flag, byDefault]) => [flag, byDefault!]),
);
/** These settings have a literal default. The defaults of the others are described in words. */
const plain = Object.values(settings).filter(({ byDefault }) => /^(?!false$)\S+$/.test(byDefault ?? ''));

it.each(plain)('docs/OPERATING.md gives the default of --$flag', ({ flag, byDefault }) => {
  expect(documented.get(flag)?.split(/[ ,`]+/)).toContain(byDefault);
});
