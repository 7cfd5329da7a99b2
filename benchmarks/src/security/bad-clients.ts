/**
 * The child process of `hostile.ts`. It holds 5,000 idle connections to the benchmark's own node. Each second it also opens 5 that never
 * read their 4 MiB of answers, and 20 that send broken frames.
 */
import { once } from 'node:events';
import { type ClientHttp2Session, type ClientHttp2Stream, connect } from 'node:http2';
import { connect as connectSocket } from 'node:net';

import { encodeFramed, SessionRequest } from '@kv/proto';

const port = Number(process.env['KV_PORT']);
const ignore = (): void => undefined;
process.once('disconnect', () => process.exit());

const open = (): ClientHttp2Session => connect(`http://127.0.0.1:${port}`).on('error', ignore);

function send(bytes: Buffer): ClientHttp2Stream {
  const session = open();
  const authorization = `Bearer ${process.env['KV_TOKEN']!}`;
  const stream = session.request({
    ':method': 'POST',
    ':path': '/kv.v1.KV/Session',
    'content-type': 'application/grpc',
    authorization,
  });
  stream
    .on('error', ignore)
    .on('end', () => session.destroy())
    .write(bytes);
  return stream;
}

for (let count = 0; count < 5_000; count += 100) {
  await Promise.all(Array.from({ length: 100 }, () => once(open(), 'remoteSettings')));
}

const operations = Array.from({ length: 64 }, (_, id) => ({ id, get: { key: Buffer.from('key:large') } }));
setInterval(() => send(encodeFramed(SessionRequest, SessionRequest.create({ operations }))), 200);
setInterval(() => {
  const garbage = Buffer.alloc(64, 0xff);
  send(garbage).resume();
  connectSocket(port, '127.0.0.1')
    .on('error', ignore)
    .resume()
    .end(Buffer.concat([Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'), garbage]));
}, 100);
process.send!('ready');
