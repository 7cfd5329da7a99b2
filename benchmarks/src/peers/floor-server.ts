/** One server of the floor (`floor.ts`). Its arguments are a directory, its port, and the port of the server that gets its third copies. */
import { constants, openSync, writev } from 'node:fs';
import { createServer, Socket, type SocketConstructorOpts } from 'node:net';
import { join } from 'node:path';

import { connectTo, kinds, reading } from './floor.js';

interface Put {
  readonly socket: Socket;
  readonly message: Buffer;
}

const thirdCopyDelayMs = 20;
const [directory, port, thirdPort] = process.argv.slice(2) as [string, string, string];
const log = openSync(join(directory, 'log'), constants.O_WRONLY | constants.O_CREAT | constants.O_DSYNC);
let waiting: Put[] = [];
let isWriting = false;
const thirdCopies: Buffer[] = [];
let third: Socket | undefined;

createServer({ noDelay: true, pauseOnConnect: true }, (accepted) => {
  // Node offers `onread` only for new sockets, so the handle moves to a new one.
  const { _handle: handle } = accepted as Socket & { _handle: unknown };
  const onread = reading((bytes) => receive(socket, Buffer.from(bytes)));
  const socket: Socket = new Socket({ handle, onread } as SocketConstructorOpts).on('error', () => undefined);
}).listen(Number(port), '127.0.0.1');

function receive(socket: Socket, message: Buffer): void {
  if (message[0] === kinds.get) {
    socket.write(message);
    return;
  }
  waiting.push({ socket, message });
  if (!isWriting) setImmediate(writeWaiting);
  isWriting = true;
}

/** All puts that arrived during one write share the next. */
function writeWaiting(): void {
  const puts = waiting;
  waiting = [];
  const messages = puts.map(({ message }) => message);
  writev(log, messages, (error) => {
    if (error !== null) throw error;
    isWriting = waiting.length > 0;
    if (isWriting) writeWaiting();
    for (const { socket, message } of puts) {
      socket.write(message);
      if (message[0] === kinds.leadingPut && thirdCopies.push(message) === 1)
        setTimeout(sendThirdCopies, thirdCopyDelayMs);
    }
  });
}

function sendThirdCopies(): void {
  third ??= connectTo(Number(thirdPort), () => undefined).on('error', () => undefined);
  third.write(Buffer.concat(thirdCopies.splice(0)).fill(kinds.put));
}
