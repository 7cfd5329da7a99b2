/**
 * The console's work on keys. It calls the services that gRPC calls, so the same rights and limits apply.
 * Every write is conditional, so that it replaces only what the console's user has seen, unless that user asks for any version.
 */
import type { Action } from '@kv/access';
import { type Explanation, valueText, type ValueView, type WriteResult } from '@kv/console';
import { physicalMs, type Timestamp } from '@kv/hlc';
import {
  DeleteIfRequest,
  type Entry,
  type ExplainResponse,
  GetRequest,
  PutIfRequest,
  type Version,
} from '@kv/proto';

import { consoleValueBytesMax } from '../limits.js';
import { runOperation } from '../server/single-call.js';
import type { CallContext, KvService, NodeServices } from '../transport.js';
import { conditionIn, type Fields, fieldsOf, keyIn, ttlMsIn, valueIn } from './fields.js';
import { json, type Route, type Routes, unmetered } from './http.js';

export function keyRoutes({ kv, cluster }: NodeServices): Routes {
  return {
    '/api/get': post('get', async (fields, context) => {
      const { extent } = fields;
      const entry = await read(kv, { key: keyIn(fields), omitValue: extent === 'none' }, context);
      return valueView(entry, { isWhole: extent === 'whole' });
    }),
    '/api/explain': post('explain', async (fields, context) =>
      explanation(await cluster.explain({ key: keyIn(fields) }, context)),
    ),
    '/api/put': post('putIf', (fields, context) => put(kv, fields, context)),
    '/api/delete': post('deleteIf', async (fields, context): Promise<WriteResult> => {
      const request = { key: keyIn(fields), ...conditionIn(fields), omitPrevious: true };
      const { applied, found } = await runOperation(kv, 'deleteIf', DeleteIfRequest.create(request), context);
      return { isApplied: applied, stored: valueView(applied ? undefined : found) };
    }),
  };
}

/** Makes a POST route. Reads use it too, because a key in a URL would reach the logs of proxies. */
export function post(
  action: Action,
  answer: (fields: Fields, context: CallContext) => Promise<object>,
): Route {
  return {
    method: 'POST',
    action,
    answer: async (request, context) => json(await answer(fieldsOf(await request.body()), context)),
  };
}

async function put(kv: KvService, fields: Fields, context: CallContext): Promise<WriteResult> {
  const key = keyIn(fields);
  const ttlMs = ttlMsIn(fields);
  const ifAbsent = fields['ifVersion'] === undefined;
  const condition = ifAbsent ? {} : conditionIn(fields);
  const { ifVersion } = condition;
  const isEdited = ifVersion === undefined || fields['text'] !== undefined;
  let value: Buffer;
  if (isEdited) value = valueIn(fields);
  else {
    const entry = await read(kv, { key }, context);
    if (entry === undefined || versionText(entry.version!) !== versionText(ifVersion))
      return { isApplied: false, stored: valueView(entry) };
    value = entry.value;
  }
  const keepTtl = !ifAbsent && ttlMs === undefined;
  const request = PutIfRequest.create({ key, value, ifAbsent, ...condition, keepTtl, ttlMs: ttlMs ?? 0 });
  const { applied, version, found } = await runOperation(kv, 'putIf', request, context);
  if (!applied) return { isApplied: false, stored: valueView(found) };
  const newExpiryMs = request.ttlMs === 0 ? 0 : writtenAtMs(version!) + request.ttlMs;
  const expiresAtMs = keepTtl ? found!.expiresAtMs : newExpiryMs;
  return { isApplied: true, stored: valueView({ value, version, expiresAtMs }, { isWhole: isEdited }) };
}

async function read(
  kv: KvService,
  request: Partial<GetRequest>,
  context: CallContext,
): Promise<Entry | undefined> {
  const response = await runOperation(kv, 'get', GetRequest.create(request), unmetered(context));
  return response.found ? response : undefined;
}

function valueView(entry: Entry | undefined, { isWhole = false } = {}): ValueView {
  const { value = Buffer.alloc(0), version, expiresAtMs = 0 } = entry ?? {};
  const bytesMax = isWhole ? value.length : consoleValueBytesMax;
  return {
    ...valueText(value, bytesMax),
    found: entry !== undefined,
    version: version && versionText(version),
    isCut: value.length > bytesMax,
    bytes: value.length,
    expiresAtMs,
  };
}

function explanation({ replicas, ...rest }: ExplainResponse): Explanation {
  return {
    ...rest,
    replicas: replicas.map(({ version, ...replica }) => ({
      ...replica,
      version: version && versionText(version),
      writtenAtMs: version && writtenAtMs(version),
    })),
  };
}

const versionText = ({ timestamp, node }: Version): string => `${timestamp}-${node}`;
const writtenAtMs = ({ timestamp }: Version): number => physicalMs(timestamp as Timestamp);
