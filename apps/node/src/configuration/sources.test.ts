import { resolve } from 'node:path';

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
      resolve('/etc/kv/users.yaml'),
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

  it.each(['{"id": null, "users": null, "peers": null, "zone": "null"}', "id: ~\nport: Null\nzone: 'null'"])(
    'takes null for absent, and "null" for text: %j',
    (file) => {
      expect(read(file)).toEqual({ ...read('# nothing', ['--zone', 'null']), kind: 'run' });
    },
  );

  it.each([
    ['peers: [{ a: b }]', 'peers: expected a list of texts'],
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

  it.each([
    ['ENOENT', 'refused'],
    ['EACCES', 'refused'],
    ['EIO', 'failed'],
    ['EMFILE', 'failed'],
  ])('is a wrong setting only if reading it cannot succeed later: %s', (code, kind) => {
    const readFile = (): never => {
      throw Object.assign(new Error('it failed'), { code });
    };
    const line = readCommandLine({ argv: ['--config', 'kv.yaml'], environment: {}, readFile, version: '' });
    expect(line).toEqual({ kind, problem: expect.stringContaining(code) });
  });
});

describe('a secret in place of its file name', () => {
  const short = 's3cret';
  const long = short.repeat(8);
  const readWith = (argv: readonly string[], file = '#') =>
    readCommandLine({
      argv: ['--print-config', '--config', 'kv.yaml', ...argv],
      environment: {},
      readFile(path) {
        if (path === 'kv.yaml' || path === 'there') return Buffer.from(file);
        throw new Error(`ENOENT: ${path}`);
      },
      version: '',
    });

  it.each<[string[], string]>([
    [['--cluster-secret', short], '#'],
    [[`--cluster-secrets=${short}`], '#'],
    [['--tls-key', `${short}/+`.repeat(20)], '#'],
    [['--users', `ops.${long}`], '#'],
    [['--config', `cluster-secret: ${long}`], '#'],
    [[], `cluster-secret: ${short}`],
    [[], `cluster-secret: *${short}`],
    [[], `cluster-secret: !${short}`],
    [[], `cluster-secret: |${short}`],
    [[], `cluster-secret: "${short}\\0"`],
  ])('is never printed: %j %j', (argv, file) => {
    expect(JSON.stringify(readWith(argv, file))).not.toContain(short);
  });

  it('does not hide the names of files', () => {
    expect(readWith(['--cluster-secret', 'there', '--tls-key', 'certs/missing.key'])).toMatchObject({
      text: expect.stringMatching(/tls-key: "certs\/missing.key".*cluster-secret: "there"/s),
    });
  });
});

describe('--evict-prefix', () => {
  it.each<[string, Parameters<typeof read>]>([
    ['repeated flags', ['evict-prefix: other', ['--evict-prefix', 'cache:', '--evict-prefix=page/']]],
    ['the environment', ['# nothing', [], { KV_EVICT_PREFIX: 'cache:,page/' }]],
    ['a list in the file', ['evict-prefix: ["cache:", page/]']],
  ])('is read from %s', (_, sources) => {
    expect(read(...sources)).toMatchObject({
      configuration: { options: { evictPrefixes: ['cache:', 'page/'] } },
    });
  });

  it.each([
    ['', 'would match every key'],
    ['cache:,', 'would match every key'],
    ['cache:*', 'a * after it'],
    ['a:, b:', 'a space before it'],
    ['x'.repeat(1_025), 'at most 1024 bytes'],
    [Array(33).fill('x').join(), 'at most 32 prefixes'],
  ])('refuses the mistake %#', (value, problem) => {
    expect(read('# nothing', ['--evict-prefix', value])).toEqual({
      kind: 'refused',
      problem: expect.stringContaining(problem),
    });
  });
});

describe('--quota', () => {
  it.each<[string, Parameters<typeof read>]>([
    ['repeated flags', ['quota: other=1', ['--quota', 'reports:=1000', '--quota=team=a/=20']]],
    ['the environment', ['# nothing', [], { KV_QUOTA: 'reports:=1000,team=a/=20' }]],
    ['a list in the file', ['quota:\n  - reports:=1000\n  - team=a/=20']],
  ])('is read from %s', (_, sources) => {
    expect(read(...sources)).toMatchObject({
      configuration: { options: { quotas: { 'reports:': 1_000, 'team=a/': 20 } } },
    });
  });

  it.each([
    ['reports:', 'expected PREFIX=BYTES'],
    ['reports:=100 megs', 'such as reports:=512MiB'],
    ['reports:=0', 'at least 1 byte'],
    ['=100', 'would match every key'],
    ['reports:*=100', 'a * after it'],
    ['a:=1, b:=1', 'without a space'],
    ['a:=1,a:=2', 'do not overlap, got "a:" and "a:"'],
    ['a:b:=1,a:=2', 'do not overlap, got "a:b:" and "a:"'],
    [Array.from({ length: 65 }, (_, index) => `${index}:=1`).join(), 'at most 64 quotas'],
  ])('refuses the mistake %#', (value, problem) => {
    expect(read('# nothing', ['--quota', value])).toEqual({
      kind: 'refused',
      problem: expect.stringContaining(problem),
    });
  });
});
