import { ClusterDefinition, KVDefinition } from '@kv/proto';
import { replicaMethods } from '@kv/proto/internal';
import type { NodeServices } from '@kv/node';

import { asBuffer } from './bytes.js';
import { costsMs, servingCostMs } from './cpu-costs.js';
import { SenderWindow } from './flow-control.js';
import { failureAnswerOf, type Handler, hasManyAnswers, type IncomingCall, type Method } from './rpc.js';
import { type ServePorts, serveSession, sessionPath } from './serve-session.js';

type Methods = Readonly<Record<string, Method>>;

/** A method of a generated service definition, with its service and its key in that service. */
interface Entry {
  readonly service: keyof NodeServices;
  readonly key: string;
  readonly method: Method;
}

export const serviceMethods: Readonly<Record<keyof NodeServices, Methods>> = {
  kv: KVDefinition.methods,
  cluster: ClusterDefinition.methods,
  replica: replicaMethods,
};

export function pathOf(service: keyof NodeServices, key: string): string {
  return `${service}.${serviceMethods[service][key]!.name}`;
}

const entries: ReadonlyMap<string, Entry> = new Map(
  (Object.keys(serviceMethods) as (keyof NodeServices)[]).flatMap((service) =>
    Object.keys(serviceMethods[service]).map((key): [string, Entry] => [
      pathOf(service, key),
      { service, key, method: serviceMethods[service][key]! },
    ]),
  ),
);

type AnyHandler = (request: unknown, context: object) => unknown;

/** Serves a node's services on the simulated network. Messages are decoded and encoded as on a real one. */
export function serve(given: NodeServices, ports: ServePorts): Handler {
  const services = ports.cpu === undefined ? given : withFixedVersion(given);
  return (call) => {
    if (call.method === sessionPath) {
      serveSession(services.kv, call, ports);
      return;
    }
    const entry = entries.get(call.method);
    if (entry === undefined) throw new Error(`there is no method ${call.method}`);
    const handler = (services[entry.service] as unknown as Record<string, AnyHandler>)[entry.key];
    if (handler === undefined) throw new Error(`the node does not offer ${call.method}`);
    void answer(call, { method: entry.method, handler, ...ports });
  };
}

/** Where each byte costs CPU time, the length of the release's version would change the run that a stored seed stands for. */
function withFixedVersion({ cluster, ...others }: NodeServices): NodeServices {
  const status: typeof cluster.status = async (request, context) => ({
    ...(await cluster.status(request, context)),
    version: '0.0.0',
  });
  return { ...others, cluster: { ...cluster, status } };
}

/** What a handler learns beside the request. This is a class, because an object literal with a getter is slow to create. */
class Context {
  readonly #call: IncomingCall;

  constructor(call: IncomingCall) {
    this.#call = call;
  }

  get signal(): AbortSignal {
    return this.#call.signal;
  }

  get metadata(): ReadonlyMap<string, string> {
    return this.#call.metadata;
  }

  get principal(): IncomingCall['principal'] {
    return this.#call.principal;
  }
}

interface Service extends ServePorts {
  readonly method: Method;
  readonly handler: AnyHandler;
}

async function answer(call: IncomingCall, { method, handler, onAnswered, cpu }: Service): Promise<void> {
  try {
    const request = method.requestType.decode(asBuffer(call.request));
    cpu?.spend(servingCostMs(call.method, request));
    const result = handler(request, new Context(call));
    if (!hasManyAnswers(method)) {
      const response = await result;
      onAnswered({ method: call.method, request, response });
      cpu?.spend(costsMs.message);
      call.reply(method.responseType.encode(response).finish(), { isLast: true });
      return;
    }
    const window = new SenderWindow(call);
    for await (const message of result as AsyncIterable<unknown>) {
      const response = method.responseType.encode(message).finish();
      cpu?.spend(costsMs.message);
      call.reply(response, { isLast: false });
      window.sent(response.length);
      if (window.isClosed) await window.opened();
    }
    call.end();
  } catch (error) {
    onAnswered({ method: call.method, request: undefined, response: undefined, error });
    call.fail(failureAnswerOf(error));
  }
}
