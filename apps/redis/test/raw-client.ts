import { once } from 'node:events';
import { connect, type Socket } from 'node:net';

export type Word = string | number | Buffer;

export function encode(words: readonly Word[]): Buffer {
  const bulks = words.map((word) => (Buffer.isBuffer(word) ? word.toString('latin1') : String(word)));
  return Buffer.from(
    `*${words.length}\r\n${bulks.map((text) => `$${text.length}\r\n${text}\r\n`).join('')}`,
    'latin1',
  );
}

/** A connection that gives each reply as it was on the wire, with a space for each line break. */
export class RawClient {
  readonly closed: Promise<unknown>;
  readonly #waiting: ((reply: string) => void)[] = [];
  readonly #replies: string[] = [];
  #input = '';
  #isClosed = false;
  /** A long reply is looked at again only when this much has arrived, because each look joins all its chunks. */
  #neededLength = 0;

  static async connect(where: number | string): Promise<RawClient> {
    const socket = typeof where === 'number' ? connect(where, '127.0.0.1') : connect(where);
    await once(socket, 'connect');
    return new RawClient(socket.setNoDelay());
  }

  constructor(readonly socket: Socket) {
    socket.setEncoding('latin1');
    socket.on('error', () => undefined);
    socket.on('data', (text: string) => {
      this.#input += text;
      if (this.#input.length < this.#neededLength) return;
      for (let end = endOfReply(this.#input, 0); end !== undefined; end = endOfReply(this.#input, 0)) {
        const reply = this.#input.slice(0, end - 2).replaceAll('\r\n', ' ');
        this.#input = this.#input.slice(end);
        (this.#waiting.shift() ?? ((unasked) => this.#replies.push(unasked)))(reply);
      }
      this.#neededLength = Number(/^[^]{0,2000}?\$(\d{7,})\r\n/.exec(this.#input)?.[1] ?? 0);
    });
    this.closed = new Promise((resolve) => socket.once('close', resolve)).then(() => {
      this.#isClosed = true;
      for (const resolve of this.#waiting.splice(0)) resolve('closed');
    });
  }

  /** Resolves with the next reply, or with `closed` if the connection has closed. */
  reply(): Promise<string> {
    const early = this.#replies.shift() ?? (this.#isClosed ? 'closed' : undefined);
    return early === undefined
      ? new Promise((resolve) => this.#waiting.push(resolve))
      : Promise.resolve(early);
  }

  send(...words: Word[]): Promise<string> {
    this.socket.write(encode(words));
    return this.reply();
  }

  /** Sends all commands in one write. A command that is given as a string is split into words at spaces. */
  pipeline(...commands: (string | readonly Word[])[]): Promise<string[]> {
    this.socket.write(
      Buffer.concat(commands.map((each) => encode(typeof each === 'string' ? each.split(' ') : each))),
    );
    return Promise.all(commands.map(() => this.reply()));
  }
}

function endOfReply(input: string, start: number): number | undefined {
  const lineEnd = input.indexOf('\r\n', start);
  if (lineEnd < 0) return undefined;
  const mark = input[start]!;
  const count = Number(input.slice(start + 1, lineEnd));
  let end: number | undefined = lineEnd + 2;
  if (mark === '$' && count >= 0) return end + count + 2 <= input.length ? end + count + 2 : undefined;
  const elements = { '*': count, '~': count, '>': count, '%': 2 * count }[mark] ?? 0;
  for (let index = 0; index < elements && end !== undefined; index += 1) end = endOfReply(input, end);
  return end;
}
