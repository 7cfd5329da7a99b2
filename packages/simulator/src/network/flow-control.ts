/**
 * Flow control of a stream, so that a slow reader holds up its server as it does on a real wire. The reader says when it is behind, and
 * when it has caught up. It numbers these messages, because they may overtake each other: odd numbers close the window.
 */
import { asBuffer } from './bytes.js';
import type { IncomingCall } from './rpc.js';

/** So many unread messages fill the window. Real ones hold more, and are filled by larger messages. */
const unreadMax = 2;

export class ReaderWindow {
  readonly #tell: (message: Uint8Array) => void;
  #number = 0;

  constructor(tell: (message: Uint8Array) => void) {
    this.#tell = tell;
  }

  holds(unread: number): void {
    if (closes(this.#number) ? unread > 0 : unread < unreadMax) return;
    this.#number += 1;
    const message = Buffer.alloc(4);
    message.writeUInt32BE(this.#number);
    this.#tell(message);
  }
}

export class SenderWindow {
  readonly #signal: AbortSignal;
  #number = 0;
  #wake = (): void => undefined;

  constructor(call: IncomingCall) {
    this.#signal = call.signal;
    this.#signal.addEventListener('abort', () => this.#wake());
    call.onFurther((message) => {
      this.#number = Math.max(this.#number, asBuffer(message).readUInt32BE());
      if (!this.isClosed) this.#wake();
    });
  }

  get isClosed(): boolean {
    return closes(this.#number) && !this.#signal.aborted;
  }

  opened(): Promise<void> {
    return new Promise((resolve) => (this.#wake = resolve));
  }
}

function closes(number: number): boolean {
  return number % 2 === 1;
}
