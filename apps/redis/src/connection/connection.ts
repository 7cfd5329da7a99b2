import type { Socket } from 'node:net';

import { isKvError } from '@kv/client';

import type { Words } from '../commands/arguments.js';
import { answer } from '../commands/step.js';
import { lingerMs, sliceMs, unreadBytesMax } from '../limits.js';
import { CommandError, ProtocolError } from '../resp/errors.js';
import { Parser } from '../resp/parser.js';
import type { ErrorReply, Reply } from '../resp/reply.js';
import { Writer } from '../resp/writer.js';
import type { Action, Alone } from '../session/command.js';
import { actionOf } from '../session/dispatch.js';
import { Session, type Shared } from '../session/session.js';
import { failureReply } from '../store/failures.js';
import { isRequestLine, isTlsHandshake } from './foreign-protocols.js';
import { Pipeline } from './pipeline.js';
import { runPlan } from './run-plan.js';

/** One client: reads its commands as far as the limits allow, begins them in order, and sends their replies together. */
export class Connection {
  /** Resolves when the socket is closed and no command is in flight any more. */
  readonly ended: Promise<void>;
  readonly #socket: Socket;
  readonly #shared: Shared;
  readonly #session: Session;
  readonly #pipeline: Pipeline;
  readonly #writer = new Writer();
  /** Undefined: no further command begins. */
  #parser: Parser | undefined = new Parser();
  #onEnded!: () => void;
  /** When the input that the parser holds came. */
  #arrivedAtMs = 0;
  /** What the connection has begun with, until it is known not to be a browser's. */
  #opening: 'nothing' | 'inline' | 'over' = 'nothing';
  /** A command that runs alone: it waits for all before it, and all after it wait for it. */
  #alone: Alone | 'running' | undefined;
  #isScheduled = false;

  constructor(socket: Socket, shared: Shared) {
    this.#socket = socket;
    this.#shared = shared;
    this.#session = new Session(shared);
    this.#pipeline = new Pipeline(shared.ports.clock, (reply) => this.#send(reply));
    this.ended = new Promise((resolve) => (this.#onEnded = resolve));
    socket.on('data', (chunk: Buffer) => this.#receive(chunk));
    socket.on('end', () => this.#schedule());
    socket.on('drain', () => this.#readAgain());
    socket.on('error', () => socket.destroy());
    socket.on('close', () => this.drain());
  }

  get heldBytes(): number {
    const input = (this.#parser?.heldBytes ?? 0) + this.#session.transaction.heldBytes;
    return input + this.#pipeline.heldBytes + this.#socket.writableLength;
  }

  /** Begins no further command, answers those that have begun, and closes. */
  drain(): void {
    this.#parser = undefined;
    if (this.#alone !== 'running') this.#alone = undefined;
    this.#schedule();
  }

  destroy(): void {
    this.#socket.destroy();
    this.drain();
  }

  #receive(chunk: Buffer): void {
    if (this.#opening === 'nothing') {
      if (isTlsHandshake(chunk)) this.destroy();
      this.#opening = chunk[0] === 0x2a ? 'over' : 'inline';
    }
    this.#arrivedAtMs = this.#shared.ports.clock.monotonicMs();
    this.#parser?.push(chunk);
    this.#advance();
  }

  /** The client has read its replies. The time that it took for that does not count against its next commands. */
  #readAgain(): void {
    if (this.#socket.isPaused()) this.#arrivedAtMs = this.#shared.ports.clock.monotonicMs();
    this.#schedule();
  }

  #send(reply: Reply): void {
    this.#writer.write(reply, this.#session.protocol);
    this.#schedule();
  }

  /** Replies of many commands come in one turn of the event loop, and leave in one write. */
  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(() => {
      this.#isScheduled = false;
      this.#advance();
    });
  }

  #advance(): void {
    const socket = this.#socket;
    this.#flush();
    const needsInput = this.#beginCommands();
    if (needsInput && socket.readableEnded) this.#parser = undefined;
    // What a closing client still sends is dropped: unread input would make the system discard its last replies.
    if (needsInput || this.#parser === undefined) socket.resume();
    else socket.pause();
    if (this.#parser === undefined && this.#pipeline.isEmpty) this.#close();
  }

  #flush(): void {
    const chunks = this.#writer.take();
    if (chunks.length === 0 || !this.#socket.writable) return;
    this.#socket.cork();
    for (const chunk of chunks) this.#socket.write(chunk);
    this.#socket.uncork();
  }

  /** @returns whether it stopped for lack of input */
  #beginCommands(): boolean {
    const { clock } = this.#shared.ports;
    const endMs = clock.monotonicMs() + sliceMs;
    while (this.#parser !== undefined && !this.#session.hasQuit) {
      if (typeof this.#alone === 'function' && this.#pipeline.isEmpty) void this.#runAlone(this.#alone);
      if (this.#alone !== undefined || this.#pipeline.isFull) return false;
      if (this.#socket.writableLength > unreadBytesMax) return false;
      const words = this.#nextCommand(this.#parser);
      if (words === undefined) return true;
      // Only commands without keys, such as scripts, take their time here; the others are bounded by the pipeline.
      if (this.#begin(words) === 'answered' && clock.monotonicMs() > endMs) {
        this.#schedule();
        return false;
      }
    }
    this.#parser = undefined;
    return false;
  }

  #nextCommand(parser: Parser): Words | undefined {
    try {
      const words = parser.next();
      if (words === undefined || this.#opening === 'over') return words;
      this.#opening = 'over';
      if (!isRequestLine(words)) return words;
      this.destroy();
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.#pipeline.end(this.#pipeline.begin(this.#arrivedAtMs, 0, 0), { error: error.message });
      this.drain();
    }
    return undefined;
  }

  #begin(words: Words): 'answered' | 'pending' {
    const action = this.#actionOf(words);
    if (typeof action === 'function') {
      this.#alone = action;
      return 'pending';
    }
    let bytes = 0;
    for (const word of words) bytes += word.length;
    runPlan(action, this.#pipeline.begin(this.#arrivedAtMs, action.steps.length, bytes), this.#session.store);
    return action.steps.length > 0 ? 'pending' : 'answered';
  }

  #actionOf(words: Words): Action {
    try {
      return actionOf(words, this.#session);
    } catch (error) {
      return answer(this.#replyTo(error));
    }
  }

  async #runAlone(action: Alone): Promise<void> {
    this.#alone = 'running';
    const slot = this.#pipeline.begin(this.#arrivedAtMs, 0, 0);
    const plan = await action(slot).catch((error: unknown) => answer(this.#replyTo(error)));
    this.#alone = undefined;
    this.#schedule();
    runPlan(plan, slot, this.#session.store);
  }

  #replyTo(error: unknown): ErrorReply {
    if (error instanceof CommandError) return error.reply;
    if (isKvError(error)) return failureReply(error, { mayWrite: false });
    this.#shared.ports.report(error);
    return { error: 'ERR the gateway has failed; see its log' };
  }

  #close(): void {
    const socket = this.#socket;
    this.#flush();
    if (socket.destroyed) {
      this.#session.close();
      this.#onEnded();
    } else if (!socket.writableEnded) {
      socket.end().setTimeout(lingerMs, () => socket.destroy());
    }
  }
}
