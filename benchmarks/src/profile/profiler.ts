/**
 * `--import` loads this module into each profiled process, with a directory as the query of its URL. It listens there on the socket
 * `PID.sock`. A connection starts V8's profiler. When the other side ends its half, it gets the profile. Unlike `node --cpu-prof`,
 * this leaves out the start of the process and its warm-up.
 */
import { Session } from 'node:inspector/promises';
import { createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { once } from 'node:events';

/** This is fine enough to see a function that takes a thousandth of a few seconds. */
const samplingIntervalUs = 250;

const directory = decodeURIComponent(new URL(import.meta.url).search.slice(1));
createServer({ allowHalfOpen: true }, (socket) => void profile(socket).catch(() => socket.destroy()))
  .listen(join(directory, `${process.pid}.sock`))
  .unref();

async function profile(socket: Socket): Promise<void> {
  const session = new Session();
  session.connect();
  try {
    await session.post('Profiler.enable');
    await session.post('Profiler.setSamplingInterval', { interval: samplingIntervalUs });
    await session.post('Profiler.start');
    // JSON may begin with a space, so this signal of the start need not be removed from the profile.
    socket.on('error', () => undefined).write(' ');
    await once(socket.resume(), 'end');
    socket.end(JSON.stringify((await session.post('Profiler.stop')).profile));
  } finally {
    session.disconnect();
  }
}
