import { toKvError } from '@kv/errors';

import type { CallContext, KvService, NodeServices } from '../transport.js';
import type { CallMeter, CallTotals } from './call-meter.js';

/**
 * Wraps the services so that every call is counted. A session counts its operations itself. Watches and waits for notices
 * are left out, because their duration means nothing.
 */
export function meteredServices({ kv, cluster, replica }: NodeServices, meter: CallMeter): NodeServices {
  const { session, scan, watch, ...unary } = kv;
  const { notices, ...calls } = replica;
  return {
    kv: { ...metered('kv', unary, meter), session, watch, scan: meteredScan(scan, meter) },
    cluster: metered('cluster', cluster, meter),
    replica: { ...metered('replica', calls, meter), notices },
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
          meter.time(totals, { key: request.key, principal: context.principal }, () =>
            handler(request, context),
          ),
      ];
    },
  );
  return Object.fromEntries(entries) as Service;
}

/** Counts each page as a call, without the time that its reader takes. */
function meteredScan(scan: KvService['scan'], meter: CallMeter): KvService['scan'] {
  const totals = meter.totalsOf('kv', 'scan');
  return async function* (request, context) {
    const call = { beganAtMs: meter.nowMs(), principal: context.principal };
    try {
      for await (const page of scan(request, context)) {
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
