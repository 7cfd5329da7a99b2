import { KvError } from '@kv/errors';
import { encodeFramed, kvErrorFromMessage } from '@kv/proto';
import { LinkRequest, LinkResponse, ReplicaDefinition } from '@kv/proto/internal';
import { ReplicaUnreachable } from '@kv/replication';
import {
  CallStream,
  type CallStreamPorts,
  type Connection,
  type MessageStream,
  type StreamCall,
} from '@kv/streams';

import {
  connectTimeoutMs,
  linkBytesMax,
  linkUnsentBytesMax,
  reconnectMsFirst,
  reconnectMsMax,
  replyBytesMax,
  requestBytesMax,
} from '../limits.js';
import { pathOf } from '../messages/method-path.js';
import { noBytes } from '../messages/wire-bytes.js';

const streamOptions = {
  path: pathOf(ReplicaDefinition, ReplicaDefinition.methods.link),
  messageBytesMax: replyBytesMax,
  ids: 2 ** 32,
  unsentBytesMax: linkUnsentBytesMax,
  connectTimeoutMs,
  pauses: { firstMs: reconnectMsFirst, lastMs: reconnectMsMax },
};

/** Carries the calls of one class of work to one peer. It has its own stream, because flow control works per stream. */
export class Link {
  readonly #address: string;
  readonly #clock: CallStreamPorts['clock'];
  readonly #stream: CallStream<LinkCall>;
  /** The total size of the calls that wait or are in flight. */
  #bytes = 0;

  constructor(connection: Connection, { address }: { readonly address: string }, ports: CallStreamPorts) {
    this.#address = address;
    this.#clock = ports.clock;
    this.#stream = new CallStream(connection, streamOptions, ports, (message) => this.#receive(message));
  }

  /** Sends a call, and rejects as described at `PeerConnection`. */
  call(request: LinkRequest, { timeoutMs }: { readonly timeoutMs: number }): Promise<LinkResponse> {
    return new Promise((resolve, reject) => {
      const deadlineAtMs = this.#clock.monotonicMs() + timeoutMs;
      const call = new LinkCall({ link: this, deadlineAtMs, resolve, reject });
      this.#stream.add(call);
      request.call = call.id;
      request.deadlineMs = leftMsMax; // `leave` replaces this placeholder with the time that is left.
      call.frame = encodeFramed(LinkRequest, request);
      const refusal = this.#refusal(call.frame.length);
      if (refusal !== undefined) {
        this.#stream.forget(call);
        reject(refusal);
        return;
      }
      call.bytes = call.frame.length;
      this.#bytes += call.bytes;
      this.#stream.send(call);
    });
  }

  failed({ bytes, options }: LinkCall, cause: KvError): void {
    this.#bytes -= bytes;
    const isSent = cause.outcome !== 'not-applied';
    const text = `${this.#address} did not answer: ${cause.message}`;
    options.reject(new ReplicaUnreachable(text, { sent: isSent, cause }));
  }

  #receive(message: Buffer): void {
    const answer = LinkResponse.decode(message);
    const call = this.#stream.get(answer.call);
    if (call === undefined) return; // The call was given up.
    this.#stream.forget(call);
    this.#bytes -= call.bytes;
    if (answer.error === undefined) call.options.resolve(answer);
    else call.options.reject(kvErrorFromMessage(answer.error));
  }

  #refusal(bytes: number): KvError | undefined {
    const fact = { outcome: 'not-applied' } as const;
    // The peer would end the whole stream.
    if (bytes > requestBytesMax) {
      return new KvError(
        'invalid-argument',
        `a message has ${bytes} bytes, the limit is ${requestBytesMax}`,
        fact,
      );
    }
    if (this.#bytes === 0 || this.#bytes + bytes <= linkBytesMax) return undefined;
    return new KvError('overloaded', `too many bytes are on their way to ${this.#address}`, fact);
  }
}

interface LinkCallOptions {
  readonly link: Link;
  readonly deadlineAtMs: number;
  readonly resolve: (answer: LinkResponse) => void;
  readonly reject: (error: unknown) => void;
}

class LinkCall implements StreamCall {
  id = 0;
  stream: MessageStream | undefined = undefined;
  readonly deadlineAtMs: number;
  readonly options: LinkCallOptions;
  frame = noBytes;
  bytes = 0;

  constructor(options: LinkCallOptions) {
    this.options = options;
    this.deadlineAtMs = options.deadlineAtMs;
  }

  leave(nowMs: number): Buffer {
    const { frame } = this;
    this.frame = noBytes;
    // 0 means no deadline, so a call with less than a millisecond left sends 1.
    const leftMs = Math.max(1, Math.min(Math.floor(this.deadlineAtMs - nowMs), leftMsMax));
    frame.writeUInt32LE(leftMs, frame.length - 4); // The deadline is the message's last field.
    return frame;
  }

  fail(error: KvError): void {
    this.options.link.failed(this, error);
  }
}

const leftMsMax = 0xffff_ffff;
