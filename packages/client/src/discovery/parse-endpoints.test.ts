import { describe, expect, it } from '@jest/globals';

import { parseEndpoints } from './parse-endpoints.js';

describe('endpoints', () => {
  it.each(['a:x', 'https://a:1', '::1:5000', '"a:1"'])(
    'may not be %p, and the error names it',
    (endpoint) => {
      expect(() => parseEndpoints(['a:1', endpoint])).toThrow(
        expect.objectContaining({
          code: 'invalid-argument',
          message: expect.stringContaining(`endpoints: ${JSON.stringify(endpoint)} is not host:port`),
        }),
      );
    },
  );

  it('may be a list in one text, or one that was split at its commas', () => {
    const list = ' a:1, kv-0.kv.svc.:2,, [::1]:3,localhost\n';
    const parsed = ['a:1', 'kv-0.kv.svc.:2', '[::1]:3', 'localhost:50051'];
    expect(parseEndpoints(list)).toEqual(parsed);
    expect(parseEndpoints(list.split(','))).toEqual(parsed);
    expect(parseEndpoints([list])).toEqual(parsed);
  });

  it('have to be at least one', () => {
    for (const none of [[], [''], [' ', '\n'], ',']) {
      expect(() => parseEndpoints(none)).toThrow(expect.objectContaining({ code: 'invalid-argument' }));
    }
  });

  it('count once when named twice', () => {
    expect(parseEndpoints(['a:1', 'b:1', ' a:1'])).toEqual(['a:1', 'b:1']);
  });

  it('have to be strings', () => {
    expect(() => parseEndpoints([50051 as never])).toThrow(TypeError);
    expect(() => parseEndpoints({ host: 'a' } as never)).toThrow(TypeError);
    expect(() => parseEndpoints(undefined as never)).toThrow(TypeError);
  });
});
