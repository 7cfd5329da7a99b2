/**
 * The places where a bug can be planted: the text of the build, a coordinator's decisions, a node's engine or
 * local replica, and a client's connections.
 */
import type { ClientConnection, ClientTransport } from '@kv/client';
import type { ViewDecisions } from '@kv/membership';
import type { NodeComposition } from '@kv/node';
import { createLocalReplica, type Decisions, type LocalReplicaPorts, type Replica } from '@kv/replication';
import type { StorageEngine } from '@kv/storage';

export interface Replacement {
  /** The name of a package, followed by a path in its `dist`. */
  readonly file: `${'client' | 'membership' | 'node' | 'queue' | 'replication'}/${string}.js`;
  /** This text must occur exactly once in the compiled file. */
  readonly code: string;
  readonly instead: string;
}

/** Replaces text in a copy of the build, and composes the nodes as usual. */
export function replacing(...replacements: Replacement[]) {
  return { composition: (): NodeComposition => ({}), replacements };
}

/** Overrides some of the node's decisions. */
export function deciding(decisions: Partial<Decisions>): () => NodeComposition {
  return () => ({ decisions });
}

/** Overrides some of the node's decisions about views. */
export function viewing(viewDecisions: Partial<ViewDecisions>): () => NodeComposition {
  return () => ({ viewDecisions });
}

/** Overrides some methods of the node's engine. */
export function storing(change: (engine: StorageEngine) => Partial<StorageEngine>): () => NodeComposition {
  return () => ({ engine: (engine) => changed(engine, change(engine)) });
}

/** Overrides some methods of the node's local replica. */
export function answering(
  change: (ports: LocalReplicaPorts, sound: Replica) => Partial<Replica>,
): () => NodeComposition {
  return () => ({
    localReplica: (ports) => {
      const sound = createLocalReplica(ports);
      return { ...sound, ...change(ports, sound) };
    },
  });
}

/** Overrides some methods of the engine, but only as the local replica sees it. */
export function keeping(
  change: (engine: StorageEngine, ports: LocalReplicaPorts) => Partial<StorageEngine>,
): () => NodeComposition {
  return answering((ports) => replicaOver(ports, (engine) => change(engine, ports)));
}

export function replicaOver(
  ports: LocalReplicaPorts,
  change: (engine: StorageEngine) => Partial<StorageEngine>,
): Replica {
  return createLocalReplica({ ...ports, engine: changed(ports.engine, change(ports.engine)) });
}

/** Overrides some methods of the clients' connections. */
export function changingConnections(
  change: (sound: ClientConnection) => Partial<ClientConnection>,
): (transport: ClientTransport) => ClientTransport {
  return (transport) => ({
    connect: (endpoint) => {
      const sound = transport.connect(endpoint);
      return changed(sound, change(sound));
    },
  });
}

/** Returns a proxy of `target` with some members replaced. The other methods stay bound to `target`. */
export function changed<Target extends object>(target: Target, change: Partial<Target>): Target {
  return new Proxy(target, {
    get: (_target, name) => {
      if (name in change) return Reflect.get(change, name) as unknown;
      const value = Reflect.get(target, name, target) as unknown;
      return typeof value === 'function' ? (value.bind(target) as unknown) : value;
    },
  });
}
