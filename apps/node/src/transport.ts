/**
 * The port between a node and the network: proto messages in, proto messages out, as bytes in a session. The gRPC adapter alone knows gRPC;
 * tests and the simulator bring transports of their own.
 */
import type {
  ChangeRequest,
  ChangeResponse,
  DescribeRequest,
  DescribeResponse,
  ExplainRequest,
  ExplainResponse,
  RangeRequest,
  RangeResponse,
  VitalsRequest,
  VitalsResponse,
  ScanRequest,
  ScanResponse,
  StatusRequest,
  StatusResponse,
  TouchRequest,
  TouchResponse,
  WatchRequest,
  WatchResponse,
} from '@kv/proto';
import type { LinkRequest, LinkResponse, replicaMethods } from '@kv/proto/internal';
import type { WatchScope } from '@kv/replication';
import type { ConnectionTable, ConnectionTableLimits } from '@kv/streams';

import type { Principal } from './security/principal.js';
import type { Security } from './security/security.js';

export interface NodeTransport {
  /**
   * Starts to answer calls.
   * @throws StartFailure `address` if nothing can listen there; one sentence that names host and port
   */
  listen(endpoint: { host: string; port: number }, services: NodeServices): Promise<Listener>;
  /** No I/O yet: the connection is made when it is first used, and again whenever it was lost. */
  connect(address: string, options?: ConnectOptions): PeerConnection;
  /** @throws StartFailure `usage` if members that call this node at this address would refuse its certificate */
  checkCertificateNames?(address: string): void;
  /** The same transport, which names the principal of every call. A transport without this carries only a node that asks for no proof. */
  guarded?(guards: Guards): NodeTransport;
}

export interface ConnectOptions {
  /** For an address that is not known to be a member's. A certificate is still shown, because nobody can reuse it. */
  readonly withoutSecret?: boolean;
}

export interface Guards {
  readonly security: Pick<Security, 'gate' | 'tls' | 'credentials' | 'checkNames'>;
  readonly limits: ConnectionTableLimits;
}

export interface Listener {
  /** The real one where 0 was asked for. */
  readonly port: number;
  /** Where others reach it, if it listens everywhere. Default: the host that was asked for. */
  readonly host?: string;
  readonly connections?: Pick<ConnectionTable, 'size' | 'heldBytes' | 'dropped'>;
  /** What the health service answers. */
  setServing(serving: boolean): void;
  /** Takes no new calls, lets running ones finish for at most so long, then ends them. */
  close(options: { drainMs: number }): Promise<void>;
}

/** Handlers throw KvError; anything else thrown is a defect, and the caller learns no more than that. */
export interface NodeServices {
  readonly kv: KvService;
  readonly cluster: ClusterService;
  readonly replica: ReplicaService;
}

export interface CallContext {
  /** Undefined within the process. */
  readonly principal?: Principal | undefined;
  /** Aborted when the caller is gone. */
  readonly signal: AbortSignal;
  readonly metadata: { get(key: string): string | Uint8Array | undefined };
}

type Unary<Request, Response> = (request: Request, context: CallContext) => Promise<Response>;

export interface KvService {
  readonly touch: Unary<TouchRequest, TouchResponse>;
  readonly range: Unary<RangeRequest, RangeResponse>;
  readonly scan: (request: ScanRequest, context: CallContext) => AsyncIterable<ScanResponse>;
  /** Only callers within the process give a scope. */
  readonly watch: (
    request: WatchRequest,
    context: CallContext,
    scope?: WatchScope,
  ) => AsyncIterable<WatchResponse>;
  /** Begins a session with one client: every read and write is an operation of one. What arrives is `receive`d, results are emitted. */
  readonly session: (ports: SessionPorts) => Session;
}

export interface SessionPorts extends Pick<CallContext, 'principal'> {
  /** Of what was emitted, and the client has not taken yet. Default: none. */
  readonly unsentBytes?: () => number;
  /** Takes a SessionResponse, below the limit: results of one turn of the event loop. Never called from within `receive`. */
  readonly emit: (message: Buffer) => void;
}

/** The node's side of one session. */
export interface Session {
  /** Operations that are not answered yet. */
  readonly underWay: number;
  /**
   * Takes a SessionRequest; what is under way keeps views of its bytes.
   * @throws KvError `invalid-argument` for what makes it impossible to go on
   */
  receive(message: Uint8Array): void;
  /** Refuses what comes from now on; resolves once everything else is answered. */
  drained(): Promise<void>;
  /** The client is gone: gives up what is under way, and emits nothing any more. */
  close(): void;
}

export interface ClusterService {
  readonly describe: Unary<DescribeRequest, DescribeResponse>;
  readonly status: Unary<StatusRequest, StatusResponse>;
  readonly vitals: Unary<VitalsRequest, VitalsResponse>;
  readonly change: Unary<ChangeRequest, ChangeResponse>;
  readonly explain: Unary<ExplainRequest, ExplainResponse>;
}

/** What members ask of each other, by the names that LinkRequest and LinkResponse have for it. */
export type ReplicaCall = keyof typeof replicaMethods;
export type ReplicaRequest<Name extends ReplicaCall> = Exclude<LinkRequest[Name], undefined>;
export type ReplicaResponse<Name extends ReplicaCall> = Exclude<LinkResponse[Name], undefined>;

export type ReplicaService = {
  readonly [Name in ReplicaCall]: Unary<ReplicaRequest<Name>, ReplicaResponse<Name>>;
};

export type Call<Request, Response> = (request: Request, options: { timeoutMs: number }) => Promise<Response>;

/**
 * Calls to one peer. They reject with a KvError if the peer answered with one, else with ReplicaUnreachable, whose
 * `sent` is false only if the request certainly never left. A call is given up after its `timeoutMs`.
 */
export type PeerConnection = {
  readonly [Name in Exclude<ReplicaCall, 'update' | 'notices'>]: Call<
    ReplicaRequest<Name>,
    ReplicaResponse<Name>
  >;
} & {
  /** Without it each node runs the ballots of its own clients' updates, which is slower on a contended key. */
  readonly update?: Call<ReplicaRequest<'update'>, ReplicaResponse<'update'>>;
  /** Without it the peer is no source of watches. */
  readonly notices?: Call<ReplicaRequest<'notices'>, ReplicaResponse<'notices'>>;
  readonly describe: Call<DescribeRequest, DescribeResponse>;
  /** This and `vitals`: only the HTTP port asks for them. */
  readonly status?: Call<StatusRequest, StatusResponse>;
  readonly vitals?: Call<VitalsRequest, VitalsResponse>;
  /** Running calls are rejected. */
  close(): void;
};
