/** The console's work on keys. It calls the services that gRPC calls, so the same rights, limits and metrics apply. */
import { isUtf8 } from 'node:buffer';

import type { Action } from '@kv/access';
import type { Explanation, ValueView } from '@kv/console';
import { physicalMs, type Timestamp } from '@kv/hlc';
import { DeleteRequest, type ExplainResponse, GetRequest, type GetResponse, PutRequest } from '@kv/proto';

import { consoleValueBytesMax } from '../limits.js';
import { runOperation } from '../server/single-call.js';
import type { CallContext, NodeServices } from '../transport.js';
import { type Field, fieldsOf } from './fields.js';
import { json, type Route, type Routes } from './http.js';

export function keyRoutes({ kv, cluster }: NodeServices): Routes {
  return {
    '/api/get': post('get', async (field, context) =>
      valueView(await runOperation(kv, 'get', GetRequest.create({ key: field('key') }), context)),
    ),
    '/api/explain': post('explain', async (field, context) =>
      explanation(await cluster.explain({ key: field('key') }, context)),
    ),
    '/api/put': post('put', async (field, context) => {
      const request = PutRequest.create({ key: field('key'), value: field('value'), omitPrevious: true });
      await runOperation(kv, 'put', request, context);
      return {};
    }),
    '/api/delete': post('delete', async (field, context) => {
      await runOperation(
        kv,
        'delete',
        DeleteRequest.create({ key: field('key'), omitPrevious: true }),
        context,
      );
      return {};
    }),
  };
}

/** Makes a POST route. Reads use it too, because a key in a URL would reach browser histories and the logs of proxies. */
export function post(action: Action, answer: (field: Field, context: CallContext) => Promise<object>): Route {
  return {
    method: 'POST',
    action,
    answer: async (request, context) => json(await answer(fieldsOf(await request.body()), context)),
  };
}

function valueView({ found, value, expiresAtMs }: GetResponse): ValueView {
  const isBase64 = !isUtf8(value);
  const text = value.toString(isBase64 ? 'base64' : 'utf8', 0, consoleValueBytesMax);
  return {
    found,
    text,
    isBase64,
    isCut: value.length > consoleValueBytesMax,
    bytes: value.length,
    expiresAtMs,
  };
}

function explanation({ replicas, ...rest }: ExplainResponse): Explanation {
  return {
    ...rest,
    replicas: replicas.map(({ version, ...replica }) => ({
      ...replica,
      version: version && `${version.timestamp}-${version.node}`,
      writtenAtMs: version && physicalMs(version.timestamp as Timestamp),
    })),
  };
}
