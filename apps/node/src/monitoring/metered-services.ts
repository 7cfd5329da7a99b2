import { toKvError } from '@kv/errors';

import type { CallContext, NodeServices } from '../transport.js';
import type { CallMeter, CallTotals } from './call-meter.js';

/**
 * Wraps the services so that every call is counted. A session counts its operations itself. Watches, waits for notices
 * and samples are left out, because their duration means nothing.
 */
export function meteredServices({ kv, cluster, replica }: NodeServices, meter: CallMeter): NodeServices {
  const { session, scan, export: exportPages, watch, ...unary } = kv;
  const { usage, top, ...admin } = cluster;
  const { notices, sample, ...calls } = replica;
  return {
    kv: {
      ...metered('kv', unary, meter),
      session,
      watch,
      scan: meteredPages('scan', scan, meter),
      export: meteredPages('export', exportPages, meter),
    },
    cluster: { ...metered('cluster', admin, meter), usage, top },
    replica: { ...metered('replica', calls, meter), notices, sample },
  };
}

type Handler = (request: { readonly key?: Uint8Array }, context: CallContext) => Promise<unknown>;

function metered<Service extends object>(
  service: CallTotals['service'],
  handlers: Service,
  meter: CallMeter,
): Service {
  const entries = Object.entries(handlers as Record<string, Handler>).map(
    ([name, handler]): [string, Handler] => {
      const totals = meter.totalsOf(service, name);
      return [
        name,
        (request, context) =>
          meter.time(totals, { key: request.key, principal: context.principal, signal: context.signal }, () =>
            handler(request, context),
          ),
      ];
    },
  );
  return Object.fromEntries(entries) as Service;
}

type Paged<Request, Page> = (request: Request, context: CallContext) => AsyncIterable<Page>;

/** Counts each page as a call, without the time that its reader takes. */
function meteredPages<Request, Page>(
  name: string,
  pagesOf: Paged<Request, Page>,
  meter: CallMeter,
): Paged<Request, Page> {
  const totals = meter.totalsOf('kv', name);
  return async function* (request, context) {
    const call = { beganAtMs: meter.nowMs(), principal: context.principal };
    try {
      for await (const page of pagesOf(request, context)) {
        meter.record(totals, call);
        yield page;
        call.beganAtMs = meter.nowMs();
      }
    } catch (error) {
      meter.record(totals, call, toKvError(error).code);
      throw error;
    }
  };
}
