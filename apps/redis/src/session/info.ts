import { keywordOf, type Words } from '../commands/arguments.js';
import { answer, type Plan } from '../commands/step.js';
import { kinds } from '../commands/topics.js';
import { figuresWaitMs } from '../limits.js';
import { redisVersion, version } from '../version.js';
import type { Preparation } from './command.js';
import type { Session } from './session.js';

/**
 * Checks the cluster's health, and renews the figures that come from the cluster. Libraries send a plain INFO whenever they connect, so the
 * first one of a connection does not start a count of many keys.
 */
export function prepareInfo(words: Words, session: Session): Preparation {
  const { store } = session;
  const isWanted = sectionsOf(words);
  const isThorough = isWanted('Keyspace') && (words.length > 1 || session.hasAskedForInfo);
  session.hasAskedForInfo = true;
  return async () => {
    if (store.needsCheck) await store.check();
    const canAsk = store.isAccepted && store.outage === undefined;
    if (canAsk && ['Memory', 'Keyspace'].some(isWanted))
      await store.usage.refresh({ isThorough, waitMs: figuresWaitMs });
  };
}

/** Implements INFO with the fields that libraries and monitoring tools read. A figure that is not known is left out. */
export function info(words: Words, session: Session): Plan {
  const { shared, store } = session;
  const { port, connections, connectionsEver } = shared.figures();
  const { commands, hits, misses, waitingConnections, waitingCommands } = shared.statistics;
  const topics = shared.pubsub.census.byKind;
  const { memory, keyspace = [] } = store.isAccepted ? store.usage : {};
  const databases = [...keyspace].filter(([, { keys }]) => keys > 0);
  const sections = {
    Server: {
      redis_version: redisVersion,
      redis_mode: 'standalone',
      server_name: 'kv-redis',
      kv_version: version,
      tcp_port: port,
      uptime_in_seconds: Math.floor((shared.ports.clock.monotonicMs() - shared.startedAtMs) / 1000),
    },
    Clients: {
      connected_clients: connections,
      maxclients: shared.connectionsMax,
      blocked_clients: waitingConnections,
      kv_waiting_commands: waitingCommands,
    },
    Memory: {
      ...(memory && { used_memory: memory.usedBytes, maxmemory: memory.bytesMax }),
      maxmemory_policy: evictionPolicyOf(session),
      kv_collection_cache_bytes: shared.kept.bytes,
    },
    Persistence: { loading: 0 },
    Stats: {
      total_connections_received: connectionsEver,
      total_commands_processed: commands,
      keyspace_hits: hits,
      keyspace_misses: misses,
      pubsub_channels: topics[kinds.channel],
      pubsub_patterns: topics[kinds.pattern],
      pubsubshard_channels: topics[kinds.shard],
      ...(memory && { evicted_keys: memory.evictedKeys }),
    },
    Replication: { role: 'master', connected_slaves: 0 },
    Cluster: { cluster_enabled: 0, kv_link_status: store.outage === undefined ? 'up' : 'down' },
    Keyspace: Object.fromEntries(
      databases.map(([{ index }, { keys, expires }]) => [`db${index}`, `keys=${keys},expires=${expires}`]),
    ),
  };
  const isWanted = sectionsOf(words);
  const texts = Object.entries(sections)
    .filter(([title]) => isWanted(title))
    .map(([title, fields]) => [`# ${title}`, ...Object.entries(fields).map((field) => field.join(':')), '']);
  return answer(texts.map((lines) => lines.join('\r\n')).join('\r\n'));
}

/** Redis has no name for evicting only some prefixes, so the policy says whether all keys of the connection's database may be evicted. */
export function evictionPolicyOf({ store, scope }: Session): string {
  const prefixes = store.usage.memory?.evictPrefixes ?? [];
  return prefixes.some((prefix) => scope.database.prefix.indexOf(prefix) === 0)
    ? 'allkeys-lru'
    : 'noeviction';
}

function sectionsOf(words: Words): (title: string) => boolean {
  const wanted = new Set(words.slice(1).map(keywordOf));
  const wantsAll = wanted.size === 0 || ['all', 'default', 'everything'].some((word) => wanted.has(word));
  return (title) => wantsAll || wanted.has(title.toLowerCase());
}
