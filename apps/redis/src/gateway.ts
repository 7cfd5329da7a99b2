import { Connection } from './connection/connection.js';
import { listen, type Listener } from './connection/listener.js';
import { MemoryGuard } from './connection/memory-guard.js';
import { answerWithinMs, lingerMs, sweepIntervalMs } from './limits.js';
import { type GatewayOptions, resolveOptions } from './options.js';
import type { GatewayPorts } from './ports.js';
import { Cursors } from './session/cursors.js';
import { Scripts } from './session/scripts.js';
import type { Shared } from './session/session.js';
import { Stores } from './store/stores.js';
import { systemPorts } from './system-ports.js';
import { TurnBudget } from './turn-budget.js';

export interface Gateway {
  readonly host: string;
  readonly port: number;
  /** Takes no further command, answers those that have begun, and closes everything. It can be repeated. */
  stop(): Promise<void>;
}

/**
 * Resolves once the gateway listens. It does not wait for the cluster: until that answers, commands get `TRYAGAIN`.
 *
 * @throws KvError `invalid-argument`; `unavailable` if it cannot listen
 */
export async function startGateway(
  options: GatewayOptions,
  given: Partial<GatewayPorts> = {},
): Promise<Gateway> {
  const resolved = resolveOptions(options);
  const ports = { ...systemPorts(options.endpoints), ...given };
  const stores = new Stores({ tls: options.tls, token: options.token }, ports);
  const connections = new Set<Connection>();
  const memory = new MemoryGuard(connections);
  const budget = new TurnBudget(ports.clock);
  let connectionsEver = 0;
  const shared: Shared = {
    ports,
    stores,
    budget,
    scripts: new Scripts(budget),
    cursors: new Cursors(ports.randomInteger),
    allowsNonAtomic: options.allowNonAtomic === true,
    startedAtMs: ports.clock.monotonicMs(),
    figures: () => ({ port: listener.port, connections: connections.size, connectionsEver }),
  };
  const listener: Listener = await listen(resolved, options.listenTls, (socket) => {
    connectionsEver += 1;
    const connection = new Connection(socket, shared, memory);
    connections.add(connection);
    void connection.ended.then(() => connections.delete(connection));
  }).catch(async (error: unknown) => {
    await stores.close();
    throw error;
  });
  const sweeper = setInterval(() => {
    stores.sweep(ports.clock.monotonicMs());
    memory.check();
  }, sweepIntervalMs);

  return {
    host: resolved.host,
    port: listener.port,
    async stop() {
      listener.close();
      for (const connection of connections) connection.drain();
      const cutOff = (): void => listener.sockets.forEach((socket) => socket.destroy());
      const patience = setTimeout(cutOff, answerWithinMs + lingerMs);
      await Promise.all([...connections].map(({ ended }) => ended));
      clearTimeout(patience);
      cutOff();
      clearInterval(sweeper);
      await stores.close();
    },
  };
}
