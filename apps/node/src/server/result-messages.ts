import { MessageBuilder, OperationResult } from '@kv/proto';

import { sessionBuildersIdleMax, sessionMessageBytesMax } from '../limits.js';

/** Packs the results of one session into messages. Each result is encoded at once, so it need not be kept until its message is sent. */
export class ResultMessages {
  /** Builds the message that is being filled. */
  #builder: MessageBuilder | undefined;
  #full: Buffer[] = [];

  get isEmpty(): boolean {
    return this.#builder === undefined;
  }

  get hasFullMessage(): boolean {
    return this.#full.length > 0;
  }

  add(result: OperationResult): void {
    this.#builder ??= idleBuilders.pop() ?? new MessageBuilder();
    this.#builder.append(resultsField, OperationResult, result);
    if (this.#builder.byteLength >= sessionMessageBytesMax) this.#full.push(this.#builder.take());
  }

  /** Returns all results that were added since the last call, as encoded `SessionResponse` messages. */
  take(): readonly Buffer[] {
    const messages = this.#full;
    this.#full = [];
    if (this.#builder === undefined) return messages;
    if (this.#builder.byteLength > 0) messages.push(this.#builder.take());
    if (idleBuilders.length < sessionBuildersIdleMax) idleBuilders.push(this.#builder);
    this.#builder = undefined;
    return messages;
  }
}

/** The field number of `SessionResponse.results`. */
const resultsField = 1;

/** All sessions share these builders. A session holds one only while it has results to send. */
const idleBuilders: MessageBuilder[] = [];
