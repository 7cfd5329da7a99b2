/** A gRPC server on loopback that answers as a test tells it, and is stopped after each test. */
import { afterEach } from '@jest/globals';
import { KvError } from '@kv/errors';
import { timestampOf } from '@kv/hlc';
import {
  ClusterDefinition,
  DescribeResponse,
  errorTrailerKey,
  KVDefinition,
  type KVServiceImplementation,
  kvErrorToMessage,
  kvErrorToTrailer,
  type Operation,
  type OperationResult,
  type SessionRequest,
  type SessionResponse,
  StatusResponse,
} from '@kv/proto';
import { ticking } from '@kv/testing';
import { type CallContext, createServer, type Server, ServerError, Status } from 'nice-grpc';

import { grpcTransport } from '../src/index.js';

export const askedOfEveryNode = {
  ...ClusterDefinition,
  methods: { status: ClusterDefinition.methods.status, describe: ClusterDefinition.methods.describe },
};

export const cleanups: (() => Promise<void> | void)[] = [];

afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

export const now = timestampOf(Date.UTC(2026, 0, 1));
export const status = StatusResponse.fromPartial({
  id: 'node1',
  clusterId: 'c',
  serving: true,
  serverTime: now,
});

interface Served {
  readonly endpoint: string;
  readonly server: Server;
}

type Answer = (operation: Operation, session: ServedSession) => MaybePromise<Omit<OperationResult, 'id'>>;

interface ServedSession {
  readonly context: CallContext;
  readonly cancelled: () => Promise<void>;
}

type MaybePromise<T> = T | Promise<T>;

export interface Methods {
  readonly clusterId?: string;
  readonly answer?: Answer;
  readonly onRequest?: (request: SessionRequest) => void;
  readonly range?: KVServiceImplementation['range'];
  readonly scan?: KVServiceImplementation['scan'];
  readonly export?: KVServiceImplementation['export'];
}

export async function serve(
  { clusterId = 'c', answer, onRequest, range, scan, export: pages }: Methods,
  port = 0,
): Promise<Served> {
  const unimplemented = (): never => {
    throw new ServerError(Status.UNIMPLEMENTED, 'not in this test');
  };
  const server = createServer();
  server.add(KVDefinition, {
    get: unimplemented,
    put: unimplemented,
    delete: unimplemented,
    ticket: unimplemented,
    touch: unimplemented,
    putIf: unimplemented,
    deleteIf: unimplemented,
    increment: unimplemented,
    commit: unimplemented,
    watch: unimplemented,
    export: pages ?? unimplemented,
    range: range ?? unimplemented,
    scan: scan ?? unimplemented,
    session: (requests, context) =>
      serveSession(requests, context, { answer: answer ?? unimplemented, onRequest }),
  });
  server.add(askedOfEveryNode, {
    status: () => Promise.resolve(status),
    describe: () => Promise.resolve(DescribeResponse.fromPartial({ clusterId })),
  });
  const bound = await server.listen(`127.0.0.1:${port}`);
  cleanups.push(() => server.forceShutdown());
  return { endpoint: `127.0.0.1:${bound}`, server };
}

/** As simple as a session can be: one message for each result, when it comes. */
async function* serveSession(
  requests: AsyncIterable<SessionRequest>,
  context: CallContext,
  { answer, onRequest }: { readonly answer: Answer; readonly onRequest: Methods['onRequest'] },
): AsyncGenerator<SessionResponse, void> {
  const results: OperationResult[] = [];
  const cancelled = new Map<number, () => void>();
  let wake = (): void => undefined;
  let failure: Error | undefined;
  const begin = async (operation: Operation): Promise<void> => {
    const { id } = operation;
    const told = new Promise<void>((resolve) => cancelled.set(id, resolve));
    try {
      results.push({ id, ...(await answer(operation, { context, cancelled: () => told })) });
    } catch (error) {
      if (error instanceof KvError) results.push({ id, error: kvErrorToMessage(error) });
      else failure = error as Error;
    }
    wake();
  };
  void (async () => {
    for await (const request of requests) {
      onRequest?.(request);
      for (const id of request.cancelled) cancelled.get(id)?.();
      for (const operation of request.operations) void begin(operation);
    }
  })().catch(() => undefined);
  for (;;) {
    await new Promise<void>((resolve) => {
      wake = resolve;
      if (results.length > 0) resolve();
    });
    if (failure !== undefined) throw failure;
    while (results.length > 0) yield { results: results.splice(0, 1) };
  }
}

export function failWith(error: KvError, context: CallContext): never {
  context.trailer.set(errorTrailerKey, kvErrorToTrailer(error));
  throw new ServerError(Status.UNKNOWN, error.message);
}

const { clock, timers } = ticking;

/** The ports of a client with real sockets and ticking time. */
export const tickingPorts = { clock, timers, transport: grpcTransport({}, { clock, timers }) };
