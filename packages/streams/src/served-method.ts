import type { InboxOptions } from './inbox.js';

/** How a node serves the calls to one method, independent of the transport. */
export interface ServedMethod {
  readonly requestBytesMax: number;
  /** The call is a long-lived stream. If one message cannot be read, earlier ones may have been carried out already. */
  readonly isStream?: boolean;
  /** Anybody may call the method, so a call does not authenticate its connection. */
  readonly isPublic?: boolean;
  /**
   * Only members call the method, and they limit their own calls. So it is exempt from the limits on the number and memory of
   * connections, and does not wait for its turn.
   */
  readonly isSelfLimiting?: boolean;
  /**
   * Splits a message into parts that are handled one at a time, between those of other connections. By default it is one part.
   */
  readonly partsOf?: InboxOptions['partsOf'];
  /** The method is served even at the limit on connections, because a node calls it before it can show that it is a member. */
  readonly isAnsweredWhenFull?: boolean;
  /** Begins a call. If it throws, the call is refused before any message is read. */
  open(call: ServedCall): CallHandler;
}

/** The other end of a connection. All calls of the connection share this object. */
export interface RemoteEnd {
  readonly address: string;
  readonly isEncrypted: boolean;
  /** The peer's certificate, if a trusted authority signed it. `units` holds the OU fields of its subject. */
  readonly certificate?: { readonly units: readonly string[]; readonly isForServers: boolean };
  /** Why the peer's certificate is not trusted. */
  readonly certificateProblem?: string;
}

export interface ServedCall {
  readonly remote: RemoteEnd;
  readonly metadata: { get(key: string): string | undefined };
  send(message: Buffer): void;
  /** The bytes of sent messages that the network has not taken yet. */
  readonly unsentBytes: number;
  /** Stops delivering messages until `resume` is called. */
  pause(): void;
  resume(): void;
  end(): void;
  /** Ends the call, and sends the error to the caller as its status. */
  fail(error: unknown): void;
}

/** Handles the messages of one call. If a method throws, the call ends. */
export interface CallHandler {
  onMessage(message: Buffer): void;
  /** Called when the caller has sent its last message, and waits for the remaining answers. */
  onEnd(): void;
  /** Called when the network has taken a message that `unsentBytes` counted. */
  onSent?(): void;
  /** Called when the call is over. Nothing is called after it. */
  onClosed?(): void;
  /**
   * Called when the node stops. It ends the call once the requests in flight are answered. Without it the call ends by itself.
   */
  drain?(): Promise<void>;
  /**
   * Called when no further message of a stream will be read. It ends the call with the error once the requests in flight are answered.
   * Without it the call ends at once.
   */
  refuseRest?(error: Error): Promise<void>;
}
