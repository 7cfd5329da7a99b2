import dns from 'node:dns';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo, LookupFunction } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';

import { systemIo } from '../system-io.js';
// Loading the library here keeps that time out of the first test.
import './bucket.js';
import type { Destination } from './destination.js';
import { withDestination } from './open-destination.js';

type Answer = (response: ServerResponse) => void;

/** The server gives these answers in turn, and repeats the last one. */
let answers: Answer[];
let requests: IncomingMessage[];
let knownHosts: string[];
let sleptMs: number;
let home: string;
let port: number;

const server = createServer((request, response) => {
  const answer = answers[requests.length] ?? answers.at(-1)!;
  requests.push(request);
  request.resume().on('end', () => answer(response));
});

const ok =
  (body: string): Answer =>
  (response) =>
    response.end(body);
const refusal =
  (status: number, code: string, headers = {}): Answer =>
  (response) =>
    response.writeHead(status, headers).end(`<Error><Code>${code}</Code><Message>no</Message></Error>`);
const raw =
  (text: string): Answer =>
  (response) =>
    response.socket!.end(`HTTP/1.1 ${text}`);
const entry = (file: string) => `<Contents><Key>kv/${file}</Key><Size>5</Size></Contents>`;
const page = (content: string) => ok(`<ListBucketResult>${content}</ListBucketResult>`);
const last = '<IsTruncated>false</IsTruncated>';
const more = '<IsTruncated>true</IsTruncated><NextContinuationToken>next</NextContinuationToken>';
const listing = page(last + entry('a'));

/** No host name reaches a name server, or leads anywhere but to loopback. */
const lookup: LookupFunction = (host, { all }, done) => {
  const error = knownHosts.includes(host) ? null : Object.assign(new Error(host), { code: 'ENOTFOUND' });
  setImmediate(() => done(error, all === true ? [{ address: '127.0.0.1', family: 4 }] : '127.0.0.1', 4));
};

beforeEach(async () => {
  answers = [listing];
  requests = [];
  knownHosts = ['localhost', 'backups.localhost'];
  sleptMs = 0;
  home = await mkdtemp(join(tmpdir(), 'kv-bucket-'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  port = (server.address() as AddressInfo).port;
  jest.spyOn(dns, 'lookup').mockImplementation(lookup as typeof dns.lookup);
  jest.replaceProperty(process, 'env', {
    HOME: home,
    AWS_CONFIG_FILE: join(home, 'config'),
    AWS_ENDPOINT_URL: `http://localhost:${port}`,
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_ACCESS_KEY_ID: 'made-up',
    AWS_SECRET_ACCESS_KEY: 'made-up',
    // The library's own retries wait for real timers.
    AWS_MAX_ATTEMPTS: '1',
  });
});

afterEach(async () => {
  jest.restoreAllMocks();
  await once(server.close(), 'close');
  await rm(home, { recursive: true });
});

function withBucket<Result>(
  use: (bucket: Destination) => Promise<Result>,
  { signal = new AbortController().signal, repeatsUploads = false } = {},
) {
  const sleep = (delayMs: number) => {
    sleptMs += delayMs;
    return Promise.resolve();
  };
  return withDestination(
    { name: 's3://backups/kv', io: { ...systemIo(signal), sleep }, repeatsUploads },
    use,
  );
}

const list = (bucket: Destination) => bucket.list();
const listAndRead = (bucket: Destination) => bucket.list().then(() => bucket.read('a'));
const write = (bucket: Destination) => bucket.write('a', Buffer.from('hello'));
const regions = () => requests.map(({ headers }) => headers.authorization!.split('/')[2]);

it('uploads with the checksum that Object Lock demands', async () => {
  answers = [ok('')];
  await withBucket(write);
  expect(requests[0]!.headers['content-md5']).toBe('XUFAKrxLKna5cZ2REBfFkg==');
});

it.each([
  [403, 'QuotaExceeded'],
  [507, 'InsufficientStorage'],
])('says how to make room after %i %s', async (status, code) => {
  answers = [refusal(status, code)];
  await expect(withBucket(write)).rejects.toThrow('s3://backups/kv is full: enlarge it');
});

it.each([400, 403, 405, 409, 412])(
  'counts an upload that gets %i as stored if its bytes read back',
  async (status) => {
    answers = [refusal(status, 'Immutable'), refusal(503, 'SlowDown'), ok('hello')];
    await expect(withBucket(write)).resolves.toBeUndefined();
  },
);

it.each([
  ['has other bytes', ok('jello')],
  ['is missing', refusal(404, 'NoSuchKey')],
])('reports the refusal of an upload whose file %s', async (_, answer) => {
  answers = [refusal(403, 'Immutable'), answer];
  await expect(withBucket(write)).rejects.toThrow('Immutable');
});

it.each<[string, Answer]>([
  ['gets 503', refusal(503, 'SlowDown')],
  ['gets 400 RequestTimeout', refusal(400, 'RequestTimeout')],
  ['gets 409 OperationAborted', refusal(409, 'OperationAborted')],
  ['is cut off', (response) => response.destroy()],
])('reports an upload that %s at once, and reads the file back if it fails again', async (_, failure) => {
  answers = [listing, failure, failure, ok('hello')];
  await withBucket(async (bucket) => {
    await list(bucket);
    await expect(write(bucket)).rejects.toThrow('kv/a');
    await write(bucket);
  });
  expect(requests.map(({ method }) => method)).toEqual(['GET', 'PUT', 'PUT', 'GET']);
});

it('repeats the uploads of a single run for a minute', async () => {
  answers = [refusal(503, 'SlowDown'), refusal(500, 'InternalError'), ok(''), refusal(503, 'SlowDown')];
  await withBucket(write, { repeatsUploads: true });
  await expect(withBucket(write, { repeatsUploads: true })).rejects.toThrow('SlowDown');
  expect(Math.round(sleptMs / 60_000)).toBe(1);
});

it('repeats the upload of a single run that gets 409 OperationAborted', async () => {
  answers = [refusal(409, 'OperationAborted'), ok('')];
  await withBucket(write, { repeatsUploads: true });
  expect(requests.map(({ method }) => method)).toEqual(['PUT', 'PUT']);
});

it('deletes a file that is gone, but reports a refused delete', async () => {
  answers = [refusal(404, 'NoSuchKey'), refusal(403, 'AccessDenied')];
  await withBucket((bucket) => bucket.delete('a'));
  await expect(withBucket((bucket) => bucket.delete('a'))).rejects.toThrow(
    'kv/a: no (AccessDenied, HTTP 403)',
  );
});

it.each([
  ['gets 503', [refusal(503, 'SlowDown')]],
  ['gets the error page of a proxy', [raw('502 Bad Gateway\r\n\r\n<html><hr></html>')]],
  ['breaks', [raw('200 OK\r\ncontent-length: 5\r\n\r\nhe')]],
  ['breaks and has no length', [raw('200 OK\r\n\r\nhe'), listing]],
  ['has only a range', [raw('206 Partial Content\r\nconnection: close\r\ncontent-length: 2\r\n\r\nhe')]],
])('repeats a download that %s', async (_, failures) => {
  answers = [listing, ...failures, ok('hello')];
  expect(String(await withBucket(listAndRead))).toBe('hello');
});

it.each([
  [503, 1],
  [404, 0],
  [403, 0],
])('gives up a download with the status %i after %i minutes', async (status, minutes) => {
  answers = [listing, refusal(status, 'Refused')];
  await expect(withBucket(listAndRead)).rejects.toThrow(`HTTP ${status}`);
  expect(Math.round(sleptMs / 60_000)).toBe(minutes);
});

it.each(['the credentials file', 'credential_process'])(
  'repeats refused requests with the renewed credentials of %s',
  async (source) => {
    delete process.env['AWS_ACCESS_KEY_ID'];
    const file = join(home, 'credentials');
    const isProcess = source === 'credential_process';
    const renew = (id: string) =>
      writeFile(
        file,
        isProcess
          ? `console.log('{"Version":1,"AccessKeyId":"${id}","SecretAccessKey":"made-up"}')`
          : `[default]\naws_access_key_id=${id}\naws_secret_access_key=made-up`,
      );
    process.env['AWS_SHARED_CREDENTIALS_FILE'] = isProcess ? join(home, 'none') : file;
    if (isProcess)
      await writeFile(join(home, 'config'), `[default]\ncredential_process="${process.execPath}" "${file}"`);
    let valid = 'first';
    const isValid = ({ headers }: IncomingMessage) => headers.authorization!.includes(`=${valid}/`);
    answers = [(response) => (isValid(response.req) ? ok('') : refusal(400, 'ExpiredToken'))(response)];
    await renew(valid);
    await withBucket(async (bucket) => {
      await write(bucket);
      valid = 'second';
      await writeFile(file, '');
      await expect(write(bucket)).rejects.toThrow('ExpiredToken');
      await renew(valid);
      await Promise.all([write(bucket), write(bucket)]);
    });
    expect(requests.filter(isValid)).toHaveLength(2);
  },
);

it('stays with its store if the profile with the renewed credentials names another', async () => {
  delete process.env['AWS_ACCESS_KEY_ID'];
  delete process.env['AWS_ENDPOINT_URL'];
  const writeProfile = (id: string, host: string) =>
    writeFile(
      join(home, 'config'),
      `[default]\nendpoint_url=http://${host}:${port}\naws_access_key_id=${id}\naws_secret_access_key=made-up`,
    );
  answers = [ok(''), refusal(403, 'InvalidAccessKeyId'), ok('')];
  await writeProfile('first', '127.0.0.1');
  await withBucket(async (bucket) => {
    await write(bucket);
    await writeProfile('second', 'localhost');
    await write(bucket);
  });
  expect(requests.map(({ headers }) => headers.host)).toEqual(Array(3).fill(`127.0.0.1:${port}`));
});

it('returns no part of a listing whose later page is refused', async () => {
  answers = [page(more + entry('b')), refusal(403, 'AccessDenied')];
  await expect(withBucket(list)).rejects.toThrow('AccessDenied');
});

it('repeats nothing once the user has interrupted', async () => {
  answers = [refusal(503, 'SlowDown')];
  await expect(withBucket(list, { signal: AbortSignal.abort() })).rejects.toThrow('SlowDown');
  expect(requests).toHaveLength(1);
});

it('reports a wrong endpoint at once', async () => {
  knownHosts = [];
  await expect(withBucket(list)).rejects.toThrow('localhost');
  expect(sleptMs).toBe(0);
});

it('lists all pages with their sizes, and repeats a page that fails', async () => {
  answers = [page(more + entry('') + entry('b')), ok(''), listing];
  expect(Object.fromEntries(await withBucket(list))).toEqual({ a: 5, b: 5 });
  expect(requests[2]!.url).toContain('continuation-token=next');
});

it.each([
  ['is empty', ok('')],
  ['is a web page', ok('<html><body>Log in</body></html>')],
  ['ends after an entry', ok(`<ListBucketResult>${last}${entry('a')}`)],
  ['ends within an entry', ok(`<ListBucketResult>${last}<Contents><Key>kv/a`)],
  ['has fewer keys than it counts', page(`${last}<KeyCount>2</KeyCount>${entry('a')}`)],
  ['is truncated without a token', page('<IsTruncated>true</IsTruncated>')],
  ['repeats its token', page(more)],
])('refuses a listing whose answer %s', async (_, answer) => {
  answers = [answer];
  await expect(withBucket(list)).rejects.toThrow('s3://backups/kv/: ');
});

it("takes the profile's region unless a variable names one", async () => {
  await writeFile(join(home, 'config'), '[default]\nregion = eu-west-1');
  await withBucket(list);
  process.env['AWS_DEFAULT_REGION'] = 'eu-west-2';
  await withBucket(list);
  expect(regions()).toEqual(['eu-west-1', 'eu-west-2']);
});

it.each([301, 400])('keeps the region that the store names with the status %i', async (status) => {
  answers = [refusal(status, 'WrongRegion', { 'x-amz-bucket-region': 'eu-west-3' }), listing];
  await withBucket(listAndRead);
  expect(regions()).toEqual(['us-east-1', 'eu-west-3', 'eu-west-3']);
});

it("uses the path style at a profile's endpoint only if the bucket has no host name", async () => {
  await writeFile(join(home, 'config'), `[default]\nendpoint_url = http://localhost:${port}`);
  delete process.env['AWS_ENDPOINT_URL'];
  await withBucket(list);
  knownHosts = ['localhost'];
  await withBucket(list);
  expect(requests.map(({ url }) => url!.split('?')[0])).toEqual(['/', '/backups/']);
});

it.each([
  ['', 'localhost'],
  ['path', 'localhost'],
  ['virtual', 'backups.localhost'],
])('KV_S3_ADDRESSING_STYLE=%s calls %s', async (style, host) => {
  process.env['KV_S3_ADDRESSING_STYLE'] = style;
  await withBucket(list);
  expect(requests[0]!.headers.host).toBe(`${host}:${port}`);
});

it('refuses an unknown style of address', async () => {
  process.env['KV_S3_ADDRESSING_STYLE'] = 'host';
  await expect(withBucket(list)).rejects.toThrow('path or virtual');
});
