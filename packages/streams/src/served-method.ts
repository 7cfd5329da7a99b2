import type { InboxOptions } from './inbox.js';

/** What a node does with the calls to one method, whatever carries them. */
export interface ServedMethod {
  readonly requestBytesMax: number;
  /** Its calls go on for as long as the caller likes: what came before a message that cannot be read was carried out. */
  readonly isStream?: boolean;
  /** Anybody may call it, so a call proves nothing about its connection. */
  readonly isPublic?: boolean;
  /** Only members call it. They bound their calls themselves, so it needs no place, waits for no turn and does not count against the memory of connections. */
  readonly isSelfLimiting?: boolean;
  /** Cuts a message into parts that are handled one at a time, between those of other connections. Default: it is one part. */
  readonly partsOf?: InboxOptions['partsOf'];
  /** It is answered although clients have taken all connections: a node calls it before it can show that it is a member. */
  readonly isAnsweredWhenFull?: boolean;
  /** Whatever it throws refuses the call before a message is read. */
  open(call: ServedCall): CallHandler;
}

/** The other end of a connection: the same object for all of its calls. */
export interface RemoteEnd {
  readonly address: string;
  readonly isEncrypted: boolean;
  /** Only one that a trusted authority signed. `units`: the OU fields of its subject. */
  readonly certificate?: { readonly units: readonly string[]; readonly isForServers: boolean };
  /** Why the one that it showed is not trusted. */
  readonly certificateProblem?: string;
}

export interface ServedCall {
  readonly remote: RemoteEnd;
  readonly metadata: { get(key: string): string | undefined };
  send(message: Buffer): void;
  /** Of messages that the network has not taken yet. */
  readonly unsentBytes: number;
  /** Hands over no further message until `resume`. */
  pause(): void;
  resume(): void;
  end(): void;
  /** Ends it with what a caller is told of the error. */
  fail(error: unknown): void;
}

/** Whatever it throws ends the call. */
export interface CallHandler {
  onMessage(message: Buffer): void;
  /** The caller has nothing more to say, and waits for the rest. */
  onEnd(): void;
  /** The network took a message. */
  onSent?(): void;
  /** The call is over. Nothing is called after it. */
  onClosed?(): void;
  /** The node stops: ends the call as soon as what is under way is answered. Default: it ends by itself. */
  drain?(): Promise<void>;
}
