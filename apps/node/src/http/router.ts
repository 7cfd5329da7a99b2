import type { Failure } from '@kv/console';
import { type ErrorCode, KvError } from '@kv/errors';

import type { Logger } from '../ports.js';
import type { Gate } from '../security/gate.js';
import { toldError } from '../server/told-error.js';
import { type HttpRequest, type HttpResponse, json, type Route, type Routes, text } from './http.js';
import { foreignness } from './same-origin.js';

interface RouterOptions {
  readonly gate: Gate;
  readonly ownNames: readonly string[];
  readonly logger: Logger;
}

/** Answers each request by its route, once it is known not to be another page's and has passed the gate. */
export function createRouter(
  routes: Routes,
  { gate, ownNames, logger }: RouterOptions,
): (request: HttpRequest) => Promise<HttpResponse> {
  const byPath = new Map(Object.entries(routes));
  const route = async (request: HttpRequest): Promise<HttpResponse> => {
    const { path, remote, header, signal } = request;
    const found = byPath.get(path) ?? notFound;
    const problem = foreignness(request, found, ownNames);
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
      failed(toldError(error, { path: request.path, logger })),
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

function failed({ code, message, outcome }: KvError): HttpResponse {
  const response = json({ code, message, outcome } satisfies Failure, statusOf[code] ?? 503);
  // The browser asks for the token, so not even the page has to be shown to strangers.
  const challenge = { 'www-authenticate': 'Basic realm="kv: the password is your token"' };
  return code === 'unauthenticated' ? withHeaders(response, challenge) : response;
}

function withHeaders(response: HttpResponse, headers: HttpResponse['headers']): HttpResponse {
  return { ...response, headers: { ...headers, ...response.headers } };
}
