import { describe, expect, it } from '@jest/globals';

import { readCommandLine } from './command-line.js';

const read = (file: string, argv: readonly string[] = [], environment = {}) =>
  readCommandLine({
    argv,
    environment: { KV_CONFIG: '/etc/kv/kv.yaml', ...environment },
    readFile: () => Buffer.from(file),
    version: '',
  });

describe('a configuration file', () => {
  it.each([
    '\ufeffid: 007 # text\r\nusers: users.yaml\r\ntransition: yes\r\npeers:\r\n  - 007@h:1\r\n  - b@h:2\r\n',
    '{\n\t"id": "007", "users": "users.yaml", "transition": true, "peers": "007@h:1,b@h:2"\n}',
  ])('is read like flags, with paths relative to itself: %j', (file) => {
    const flags = [
      '--id',
      '007',
      '--users',
      '/etc/kv/users.yaml',
      '--transition',
      '--peers',
      '007@h:1,b@h:2',
    ];
    expect(read(file)).toEqual({ ...read('# nothing', flags), kind: 'run' });
  });

  it('loses to variables and flags, which --print-config tells in a file that means the same', () => {
    const sources = (...more: string[]) =>
      read('id: a\nzone: a\nhost: a', ['--id', 'c', ...more], { KV_ID: 'b', KV_ZONE: 'b' });
    const { text } = sources('--print-config') as { text: string };
    expect(text).toMatch(/^id: "c" +# from --id$/m);
    expect(text).toMatch(/^zone: "b" +# from KV_ZONE/m);
    expect(text).toMatch(/^host: "a" +# from \/etc\/kv\/kv.yaml/m);
    expect(text).toMatch(/^# durability: always +# default$/m);
    expect(read(text)).toEqual(sources());
  });

  it.each([
    ['dataDir: x', 'no setting "dataDir"'],
    ['port: many', 'kv.yaml (port): expected a whole number'],
    ['port: 1\nport: 2', 'line 2'],
    ['users:', 'users: expected one value'],
    ['\n', 'the file is empty'],
    ['port=1', 'expected YAML or JSON'],
    ['tls-key: "-----BEGIN PRIVATE KEY-----"', 'got its content'],
  ])('is refused with %j', (file, problem) => {
    expect(read(file)).toEqual({ kind: 'refused', problem: expect.stringContaining(problem) });
  });
});
