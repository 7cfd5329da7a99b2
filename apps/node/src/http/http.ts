/** The port between a node and HTTP. */
import type { Action } from '@kv/access';
import type { ConnectionTableLimits, Endpoint, RemoteEnd, ServerTls } from '@kv/streams';

import type { ProcessMonitor } from '../monitoring/process-monitor.adapter.js';
import type { CallContext } from '../transport.js';

export interface HttpPorts {
  /** @throws StartFailure `address` */
  listen(endpoint: Endpoint, options: HttpServerOptions): Promise<{ readonly port: number; close(): void }>;
  /** Returns the console's static files by URL path. */
  files(): Promise<ReadonlyMap<string, StaticFile>>;
  monitorProcess(): ProcessMonitor;
}

export interface HttpServerOptions {
  readonly tls: ServerTls | undefined;
  readonly limits: ConnectionTableLimits;
  /** Answers one request, and never rejects. */
  readonly answer: (request: HttpRequest) => Promise<HttpResponse>;
}

export interface StaticFile {
  readonly type: string;
  readonly plain: Uint8Array;
  readonly gzipped: Uint8Array;
}

export interface HttpRequest {
  readonly method: string;
  /** The path of the URL, without the query. */
  readonly path: string;
  readonly remote: RemoteEnd;
  /** Aborts when the request is over: its response has been sent, or its caller is gone. */
  readonly signal: AbortSignal;
  readonly header: (name: string) => string | undefined;
  /**
   * Reads the body, which is left unread until this is called.
   *
   * @throws KvError `invalid-argument` if the body is too large
   */
  body(): Promise<Buffer>;
}

export interface HttpResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  /** An iterable body is streamed: each part is requested once the previous one has been sent. The iterable must not reject. */
  readonly body: string | Uint8Array | AsyncIterable<string>;
}

export interface Route {
  readonly method: 'GET' | 'POST';
  /** The action for which the caller needs the right. */
  readonly action: Action;
  readonly answer: (request: HttpRequest, context: CallContext) => HttpResponse | Promise<HttpResponse>;
}

/** The routes by URL path. */
export type Routes = Readonly<Record<string, Route>>;

export function json(body: object, status = 200): HttpResponse {
  return { status, headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
}

export function text(line: string, status = 200): HttpResponse {
  return { status, headers: { 'content-type': 'text/plain; charset=utf-8' }, body: `${line}\n` };
}

/** Returns the context for a read of the console, which would otherwise show its own polling as the cluster's load and hit rate. */
export function unmetered(context: CallContext): CallContext {
  return { ...context, principal: context.principal && { ...context.principal, isUnmetered: true } };
}
