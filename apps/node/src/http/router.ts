import type { Failure } from '@kv/console';
import { type ErrorCode, KvError } from '@kv/errors';

import type { Logger } from '../ports.js';
import type { Gate } from '../security/gate.js';
import { toldError } from '../server/told-error.js';
import { type HttpRequest, type HttpResponse, json, type Route, type Routes, text } from './http.js';
import { refusalPage } from './refusal-page.js';
import { foreignness } from './same-origin.js';

interface RouterOptions {
  readonly gate: Gate;
  readonly needsCertificate: boolean;
  readonly ownNames: readonly string[];
  /** Why the port answers only health checks and metrics, if that is so. */
  readonly consoleRefusal: string | undefined;
  readonly logger: Logger;
}

/** Answers each request by its route, after checking that it comes from no foreign web page and passes the gate. */
export function createRouter(
  routes: Routes,
  { gate, needsCertificate, ownNames, consoleRefusal, logger }: RouterOptions,
): (request: HttpRequest) => Promise<HttpResponse> {
  const byPath = new Map(Object.entries(routes));
  const route = async (request: HttpRequest): Promise<HttpResponse> => {
    const { path, remote, header, signal } = request;
    const found = byPath.get(path) ?? notFound;
    const isForMonitoring = found.action === 'health' || found.action === 'metrics';
    const problem = foreignness(request, found, ownNames) ?? (isForMonitoring ? undefined : consoleRefusal);
    if (problem !== undefined) throw new KvError('permission-denied', problem);
    const { principal, leave } = gate.enter({ remote, authorization: header('authorization') }, found.action);
    // A streamed answer outlasts this function.
    signal.addEventListener('abort', leave, { once: true });
    try {
      const method = request.method === 'HEAD' ? 'GET' : request.method;
      if (found !== notFound && method !== found.method)
        return withHeaders(text(`expected ${found.method}`, 405), { allow: found.method });
      return await found.answer(request, { principal, signal, metadata: { get: () => undefined } });
    } catch (cause) {
      throw signal.aborted ? new KvError('closed', 'the caller is gone', { cause }) : cause;
    }
  };
  return async (request) => {
    const response = await route(request).catch((error: unknown) =>
      failed(toldError(error, { path: request.path, logger }), request, needsCertificate),
    );
    return withHeaders(response, safetyHeaders);
  };
}

const notFound: Route = {
  method: 'GET',
  action: 'console',
  answer: () =>
    text('not found; there are /, /metrics, /healthz, /readyz, /rebuilt and /safe-to-restart', 404),
};

const safetyHeaders = {
  'content-security-policy':
    "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  'cross-origin-resource-policy': 'same-origin',
  'x-content-type-options': 'nosniff',
  'cache-control': 'no-store',
};

const statusOf: Partial<Record<ErrorCode, number>> = {
  'invalid-argument': 400,
  unauthenticated: 401,
  'permission-denied': 403,
  internal: 500,
};

function failed(error: KvError, { remote, header }: HttpRequest, needsCertificate: boolean): HttpResponse {
  const { code, message, outcome } = error;
  const status = statusOf[code] ?? 503;
  const proof = needsCertificate && remote.certificate === undefined ? 'certificate' : 'token';
  const missing = code === 'unauthenticated' ? proof : undefined;
  const response =
    header('accept')?.includes('text/html') === true
      ? refusalPage(error, status, missing)
      : json({ code, message, outcome } satisfies Failure, status);
  // The browser prompts for the token, and shows the page if that is cancelled. No token makes up for a certificate.
  const challenge = { 'www-authenticate': 'Basic realm="kv: the password is your token"' };
  return missing === 'token' ? withHeaders(response, challenge) : response;
}

function withHeaders(response: HttpResponse, headers: HttpResponse['headers']): HttpResponse {
  return { ...response, headers: { ...headers, ...response.headers } };
}
