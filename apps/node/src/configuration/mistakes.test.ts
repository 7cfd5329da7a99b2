import { join, resolve } from 'node:path';

import { expect, it } from '@jest/globals';

import { readCommandLine } from './command-line.js';

interface Start {
  readonly environment?: Record<string, string>;
  readonly argv?: readonly string[];
  /** The content of /etc/kv/kv.yaml. */
  readonly file?: string;
}

/** Returns why the start is refused, or undefined if it is not. */
function problemOf({ environment = {}, argv = [], file }: Start, usedDirectory?: string): string | undefined {
  const readFile = (path: string): Buffer => {
    if (path === '/etc/kv/kv.yaml') return Buffer.from(file!);
    if (usedDirectory !== undefined && path === join(resolve(usedDirectory), 'node.json')) return Buffer.of();
    throw Object.assign(new Error('no such file'), { code: 'ENOENT' });
  };
  const config = file === undefined ? [] : ['--config', '/etc/kv/kv.yaml'];
  const line = readCommandLine({ argv: [...config, ...argv], environment, readFile, version: '' });
  return line.kind === 'refused' ? line.problem : undefined;
}

it.each([
  ['KV_USERS_FILE', 'KV_USERS'],
  ['KV_USER_FILE', 'KV_USERS'],
  ['KV_DATADIR', 'KV_DATA_DIR'],
  ['KV_DATA_DIRECTORY', 'KV_DATA_DIR'],
  ['KV_DATA_PATH', 'KV_DATA_DIR'],
  ['KV_CONFIG_FILE', 'KV_CONFIG'],
  ['KV_CLUSTER_SECRET_FILE', 'KV_CLUSTER_SECRET'],
  ['KV_EVICT_PREFIXES', 'KV_EVICT_PREFIX'],
  ['KV_TLS_CLIENTAUTH', 'KV_TLS_CLIENT_AUTH'],
  ['KV_HSOT', 'KV_HOST'],
  ['KV_OPEN', 'KV_OPEN_ACCESS'],
])('a node refuses %s, and suggests %s', (name, meant) => {
  expect(problemOf({ environment: { [name]: 'a' } })).toBe(
    `${name}: there is no such variable; did you mean ${meant}?`,
  );
});

it.each([
  ['applications', 'URL VERSION NAMESPACE REST_API_URL REST_API_TOKEN PASSWORD HOME MODE PREFIX LOG_FILE'],
  ['a shell', 'PID UID GID'],
  ['services', 'SERVICE_HOST SERVICE_PORT_GRPC PORT_50051_TCP PORT_50051_TCP_ADDR USERS_SERVICE_HOST NAME'],
  ['kv', 'ENDPOINTS TOKEN TOKEN_FILE TLS_SERVER_NAME LOCK_TOKEN LOCK_JOBS S3_ADDRESSING_STYLE'],
  ['the gateway', 'REDIS_HOST REDIS_PORT REDIS_URL REDIS_HTTP_HOST REDIS_HTTP_PORT'],
  ['scripts', 'EXIT_WITH_PARENT SKIP_SETUP TEST_KEEP TEST_LIGHT TEST_REPORT TEST_SEED DEPLOY_DOCKER_HOST'],
])('a node starts beside the variables of %s', (_, names) => {
  const environment = Object.fromEntries(names.split(' ').map((name) => [`KV_${name}`, 'a']));
  expect(problemOf({ environment: { ...environment, KV_USERS_PORT: 'tcp://10.0.0.7:80' } })).toBeUndefined();
});

it.each<Start>([
  { environment: { KV_USERS_YAML: 'a', KV_USERS: 'users.yaml' } },
  { environment: { KV_USERS_YAML: 'a' }, argv: ['--users', 'users.yaml'] },
  { environment: { KV_USERS_YAML: 'a', KV_CONFIG_YAML: 'a' }, file: 'users: users.yaml' },
])('a node starts beside a similar name if the real setting is given: %j', (start) => {
  expect(problemOf(start)).toBeUndefined();
});

it.each<[Start, RegExp]>([
  [{ environment: { KV_DATADIR: 'a', KV_DATA_DIR: '/data/kv' } }, /did you mean KV_DATA_DIR/],
  [
    { environment: { KV_DURABILITY_INTERVAL: '10', KV_DURABILITY: 'interval' } },
    /mean KV_DURABILITY_INTERVAL_MS/,
  ],
  [{ environment: { KV_HSOT: 'a' }, argv: ['--host', '127.0.0.1'] }, /did you mean KV_HOST/],
  [{ environment: { KV_PORT_HTTP: '1', KV_PORT: '2', KV_HTTP_PORT: '8051' } }, /did you mean KV_HTTP_PORT/],
  [{ environment: { KV_EVICT_PREFIX: '"cache:"' } }, /^KV_EVICT_PREFIX: .*quotes/],
  [{ environment: { KV_CONFIG: "'kv.yaml'" } }, /^KV_CONFIG: .*quotes/],
  [{ environment: { KV_USERS: '~/users.yaml' } }, /^KV_USERS .*begins with ~/],
  [{ argv: ['--config=~/kv.yaml'] }, /^--config: .*begins with ~/],
  [{ file: 'tls-key: ~/node.key' }, /kv.yaml \(tls-key\): .*begins with ~/],
])('a node refuses %j', (start, problem) => {
  expect(problemOf(start)).toMatch(problem);
});

it.each<[Start, string]>([
  [{ environment: { KV_DATADIR: '/srv/kv' } }, '.data/node1'],
  [{ environment: { KV_DATADIR: '/srv/kv', KV_ID: 'a' } }, '.data/a'],
  [{ environment: { KV_DATADIR: '/srv/kv', KV_DATA_DIR: '/data/kv' } }, '/data/kv'],
  [{ environment: { KV_CONFIG_FILE: 'kv.yaml' } }, '.data/node1'],
  [{ environment: { KV_id: 'a' } }, '.data/node1'],
  [{ environment: { KV_DATA_DIR: '"/srv/kv"' } }, '"/srv/kv"'],
  [{ environment: { KV_DATA_DIR: '~/kv' } }, '~/kv'],
  [{ argv: ['--data-dir=~/kv'] }, '~/kv'],
  [{ file: 'data-dir: ~/kv' }, '/etc/kv/~/kv'],
])('the refusal of %j says to move %s, if that holds data', (start, directory) => {
  expect(problemOf(start, directory)).toContain(`its data in ${resolve(directory)} so far`);
  expect(problemOf(start)).not.toContain('move the data');
});

it('a mistake that has no bearing on the directory does not say to move it', () => {
  expect(problemOf({ environment: { KV_USERS_FILE: 'a' } }, '.data/node1')).not.toContain('move the data');
});

it('a directory that is really called ~ can be named', () => {
  expect(problemOf({ argv: ['--data-dir', './~/kv'] })).toBeUndefined();
});
