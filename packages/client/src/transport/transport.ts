import type { KvError } from '@kv/errors';
import type {
  ChangeRequest,
  ChangeResponse,
  CheckRequest,
  CheckResponse,
  DescribeRequest,
  DescribeResponse,
  ExplainRequest,
  ExplainResponse,
  ExportRequest,
  ExportResponse,
  Operation,
  OperationResult,
  RangeRequest,
  RangeResponse,
  VitalsRequest,
  VitalsResponse,
  ScanRequest,
  ScanResponse,
  StatusRequest,
  StatusResponse,
  TopRequest,
  TopResponse,
  UsageRequest,
  UsageResponse,
  WatchRequest,
  WatchResponse,
} from '@kv/proto';

/** How the client reaches nodes. The default is `grpcTransport()`, and a test can bring its own. */
export interface ClientTransport {
  /** Returns the connection to one endpoint. It must do no I/O before its first call. */
  connect(endpoint: string): ClientConnection;
}

export interface CallOptions {
  /** Aborts the call. The caller has given up by then, and does not wait for the call to end. */
  readonly signal: AbortSignal;
  /** The time limit to send to the node, which answers or gives up a little earlier. The transport needs no timer for it. */
  readonly timeoutMs?: number | undefined;
}

/** Receives the results of a batch. The transport must not call it from within `exchange`. */
export interface ExchangeSink {
  /**
   * Reports the result of the operation at this index in the batch. Results come in any order, and at most once for each
   * operation.
   */
  onResult(index: number, result: OperationResult): void;
  /** Called after each group of results that arrived together. */
  onResultsEnd(): void;
  /**
   * Fails all operations that have no result yet. The error's `outcome` is `not-applied` only if certainly none of them was
   * handed to the network.
   */
  onFailure(error: KvError): void;
}

export interface Exchange {
  /** Cancels the operation at this index in the batch. The node is told, and no result is reported for it. */
  cancel(index: number): void;
}

/** A question to the stream that carries the batches, which its node answers at once. */
export interface StreamPing {
  /** Whether anything has arrived on that stream since the ping, or the stream has ended. */
  readonly isAnswered: boolean;
  /**
   * Opens a spare stream, and closes the previous one. Calls back once a node has answered on it, but not
   * from within this method.
   */
  openSpare(onAnswer: () => void): void;
  /**
   * Opens a spare stream on a new connection, closes the previous spare, and sends a batch. After
   * `changeOver`, all later calls use that connection. Without it, the client stays with a cut-off node.
   */
  askSpare?(operations: readonly Operation[], sink: ExchangeSink): Exchange;
  /**
   * Sends later batches on the spare stream. Closes the pinged stream, whose batches fail with an `unknown`
   * outcome.
   */
  changeOver(): void;
  /** Withdraws the ping, and closes the spare stream unless it has taken over. */
  close(): void;
}

/** The connection to one node. Its calls may fail only with a `KvError`. */
export interface ClientConnection {
  /**
   * Sends a batch of operations as one message. The transport assigns the `id` of each. All batches share the connection, and the
   * transport neither orders them nor waits for one before it sends the next.
   */
  exchange(operations: readonly Operation[], sink: ExchangeSink): Exchange;
  /** If a transport leaves out this call or another optional one, the client's method fails with `unimplemented`. */
  range?(request: RangeRequest, options: CallOptions): Promise<RangeResponse>;
  vitals?(request: VitalsRequest, options: CallOptions): Promise<VitalsResponse>;
  change?(request: ChangeRequest, options: CallOptions): Promise<ChangeResponse>;
  explain?(request: ExplainRequest, options: CallOptions): Promise<ExplainResponse>;
  usage?(request: UsageRequest, options: CallOptions): Promise<UsageResponse>;
  top?(request: TopRequest, options: CallOptions): Promise<TopResponse>;
  /** The caller aborts the signal when the call is over, however it has ended. */
  watch?(request: WatchRequest, options: CallOptions): AsyncIterable<WatchResponse>;
  export?(request: ExportRequest, options: CallOptions): AsyncIterable<ExportResponse>;
  scan(request: ScanRequest, options: CallOptions): AsyncIterable<ScanResponse>;
  describe(request: DescribeRequest, options: CallOptions): Promise<DescribeResponse>;
  status(request: StatusRequest, options: CallOptions): Promise<StatusResponse>;
  /** Asks for the part of the status by which the client chooses nodes. Without this call the client uses `status`. */
  check?(request: CheckRequest, options: CallOptions): Promise<CheckResponse>;
  /**
   * Sets the listener for a lost connection. A transport that reconnects by itself should call it, so that the client checks which
   * cluster answers at the address now.
   */
  onDisconnect?(listener: () => void): void;
  /** Sets the listener for each part that arrives of an answer with a large value, even if its operation was given up. */
  onLargeAnswer?(listener: () => void): void;
  /**
   * Sets the listener for each part, the last one included, of a message with results that arrives in several
   * parts.
   */
  onAnswerPart?(listener: (messageBytes: number, arrivedBytes: number) => void): void;
  /**
   * Calls back once the node has read all batches so far, or their stream has ended, but not from within this
   * method.
   */
  pingBehindBatches?(onEnd: (isAnswered: boolean) => void): void;
  /**
   * The client calls this only at an address that may be a proxy. Without it, the client never replaces a
   * silent stream.
   */
  pingStream?(): StreamPing;
  /**
   * Gives up each later attempt to connect after this time. Through a proxy, the next attempt may reach
   * another node.
   */
  limitConnectAttempts?(timeoutMs: number): void;
  /** A count that grows while the node sends or takes anything on the connection that carries `status`. */
  readonly receivedBytes?: number;
  /** Called before operations begin. If the process was frozen, it gives up the connection and reports that to `onDisconnect`. */
  renewIfThawed?(): void;
  /** From now on it does not keep the process alive. */
  unref?(): void;
  /** Frees the connection once the calls under way have ended; whoever closes it gives those up. */
  close(): void;
}
