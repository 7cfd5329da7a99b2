import { keywordOf, type Words } from '../commands/arguments.js';
import { answer, type Plan } from '../commands/step.js';
import { bulk } from '../resp/reply.js';
import { redisVersion, version } from '../version.js';
import type { Session } from './session.js';

/** The fields that libraries read to decide whether a server is ready, and what it can do. */
export function info(words: Words, { shared, store }: Session): Plan {
  const { port, connections, connectionsEver } = shared.figures();
  const sections = {
    Server: {
      redis_version: redisVersion,
      redis_mode: 'standalone',
      server_name: 'kv-redis',
      kv_version: version,
      tcp_port: port,
      uptime_in_seconds: Math.floor((shared.ports.clock.monotonicMs() - shared.startedAtMs) / 1000),
    },
    Clients: { connected_clients: connections },
    Memory: { maxmemory_policy: 'noeviction' },
    Persistence: { loading: 0 },
    Stats: { total_connections_received: connectionsEver },
    Replication: { role: 'master' },
    Cluster: { cluster_enabled: 0, kv_link_status: store.outage === undefined ? 'up' : 'down' },
  };
  const wanted = new Set(words.slice(1).map(keywordOf));
  const wantsAll = wanted.size === 0 || ['all', 'default', 'everything'].some((word) => wanted.has(word));
  const texts = Object.entries(sections)
    .filter(([title]) => wantsAll || wanted.has(title.toLowerCase()))
    .map(([title, fields]) => [`# ${title}`, ...Object.entries(fields).map((field) => field.join(':')), '']);
  return answer(bulk(texts.map((lines) => lines.join('\r\n')).join('\r\n')));
}
