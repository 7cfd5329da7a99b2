/** Where a bug is put into a node: in what its coordinator decides, or around its engine or local replica. All else is production's. */
import type { ClientConnection, ClientTransport } from '@kv/client';
import type { NodeComposition } from '@kv/node';
import { createLocalReplica, type Decisions, type LocalReplicaPorts, type Replica } from '@kv/replication';
import type { StorageEngine } from '@kv/storage';

/** Decides some things differently. */
export function deciding(decisions: Partial<Decisions>): () => NodeComposition {
  return () => ({ decisions });
}

/** The node's engine does some things differently. */
export function storing(change: (engine: StorageEngine) => Partial<StorageEngine>): () => NodeComposition {
  return () => ({ engine: (engine) => changed(engine, change(engine)) });
}

/** The local replica does some things differently, … */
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

/** … or is the sound one over an engine that does. */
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

/** The connections of clients do some things differently. */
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

/** The same object, but for what is replaced; its methods go on working on what they belong to. */
export function changed<Target extends object>(target: Target, change: Partial<Target>): Target {
  return new Proxy(target, {
    get: (_target, name) => {
      if (name in change) return Reflect.get(change, name) as unknown;
      const value = Reflect.get(target, name, target) as unknown;
      return typeof value === 'function' ? (value.bind(target) as unknown) : value;
    },
  });
}
