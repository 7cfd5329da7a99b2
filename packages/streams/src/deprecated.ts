/** These are the names that release 0.1 exported and that are internal today. */
import * as stream from './message-stream.adapter.js';

/** Only the constructor is deprecated, because the calls of a `CallStream` still use the type. */
export const MessageStream: {
  /** @deprecated Use `CallStream` for a stream, or `call` for a single request. */
  new (...parameters: ConstructorParameters<typeof stream.MessageStream>): MessageStream;
} = stream.MessageStream;
export type MessageStream = stream.MessageStream;

/** @deprecated Only the constructor of `MessageStream` takes this handler. */
export type MessageStreamHandler = stream.MessageStreamHandler;
