import { runInNewContext } from 'node:vm';

import { describe, expect, it } from '@jest/globals';

import { checkNames } from './option-names.js';

const names = new Set([
  'ttlMs',
  'expiresAtMs',
  'timeoutMs',
  'prefix',
  'reverse',
  'limit',
  'gt',
  'gte',
  'lt',
  'lte',
]);

describe('the names of options', () => {
  it.each([
    ['ttl', 'ttlMs'],
    ['TTLMS', 'ttlMs'],
    ['expiresAt', 'expiresAtMs'],
    ['expires', 'expiresAtMs'],
    ['timeout', 'timeoutMs'],
    ['preffix', 'prefix'],
    ['reversed', 'reverse'],
  ])('%s is refused, with the one that was probably meant', (given, meant) => {
    expect(() => checkNames({ [given]: 1 }, names)).toThrow(
      expect.objectContaining({
        code: 'invalid-argument',
        message: expect.stringMatching(`^${given}: there is no such option; .*; did you mean ${meant}\\?$`),
      }),
    );
  });

  it('that resemble none are refused with a list', () => {
    expect(() => checkNames({ callback: 1 }, names)).toThrow(
      /^callback: there is no such option; known: [^;]*$/,
    );
  });

  it.each([null, 5, 'ttlMs', undefined])('are looked for in an object, not in %p', (options) => {
    expect(() => checkNames(options as never, names)).toThrow(TypeError);
  });

  it.each([
    [/^tmp:/, 'this RegExp'],
    [[], 'this Array'],
    [new Set(['a']), 'this Set'],
    [new Map([['ttlMs', 1]]), 'this Map'],
    [new Date(0), 'this Date'],
    [new Uint8Array(0), 'this Uint8Array'],
    [new AbortController().signal, 'this AbortSignal'],
    [runInNewContext('/a/') as object, 'this RegExp'],
    [Promise.resolve({}), 'a promise'],
    [new Set().values(), 'this Set Iterator'],
  ])('are not taken to be absent from %p', (options, kind) => {
    expect(() => checkNames(options, names)).toThrow(`an object is needed, not ${kind}`);
  });

  it('may come in any object that an application makes for them', () => {
    class Own {
      declare readonly ttlMs?: number;
    }
    const all = [Object.create(null), runInNewContext('({})'), new Own(), new AbortController()] as object[];
    for (const options of all) expect(checkNames(options, new Set(['ttlMs', 'signal']))).toBe(options);
  });
});
