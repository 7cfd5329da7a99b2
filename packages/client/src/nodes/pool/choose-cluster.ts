/**
 * Decides which cluster a client belongs to. A stray node with an empty directory answers every read with "not found", so a client
 * uses one cluster only, and refuses to guess between two.
 *
 * 1. A new client takes the cluster of its endpoints. If they name several, it takes none.
 * 2. It keeps its cluster as long as one node of it answers, and skips addresses that another cluster has taken over.
 * 3. It starts again at 1 if an endpoint that it never reached before turns out to hold another cluster's data.
 * 4. It follows when a new cluster has replaced all its endpoints, as when a developer wipes the local cluster.
 */
import { KvError } from '@kv/errors';

import type { Cluster } from '../health/health.js';
import type { Member } from '../health/member.js';

export interface Sightings {
  /** The endpoints that the application gave. */
  readonly listed: readonly Member[];
  /** The members of the client's cluster. */
  readonly named: readonly Member[];
}

/** Returns the cluster to use after all nodes were asked, or `undefined` if the client has none yet. */
export function chooseCluster(current: Cluster | undefined, sightings: Sightings): Cluster | undefined {
  const [found, ...others] = clustersOf(sightings.listed);
  if (found === undefined || others.length > 0) return current;
  return current === undefined || replaces(found, current, sightings) ? found : current;
}

/**
 * Whether a node that describes `found` belongs to the client's cluster. A first server whose `--peers` names only itself creates the
 * same cluster id again when it is started empty after its removal. It is known by being alone in epoch 1 after a later view,
 * which may still list it.
 */
export function belongsTo(found: Cluster, own: Cluster | undefined): boolean {
  if (found.id !== own?.id) return false;
  const isAlone = found.epoch === 1 && found.addresses.length === 1;
  return !isAlone || own.epoch <= 1;
}

/** Rule 3, for an endpoint of another cluster. A node without keys hides nothing, and must not stop a running application. */
export function castsDoubt({ health, wasOfCluster }: Member, own: Cluster): boolean {
  return !wasOfCluster && health?.isEmpty === false && health.cluster.id !== own.id;
}

/** The error of rule 1, if the endpoints name several clusters. */
export function conflictOf(listed: readonly Member[]): KvError | undefined {
  const parts = clustersOf(listed).map(({ id }) => {
    const endpoints = listed
      .filter(({ health }) => health?.cluster.id === id)
      .map(({ base }) => base.endpoint);
    return `cluster ${id} at ${endpoints.join(', ')}`;
  });
  if (parts.length < 2) return undefined;
  const advice =
    'list the nodes of one cluster only, or stop the stray node; `kv doctor` shows what each holds';
  const message = `the endpoints belong to different clusters: ${parts.join('; ')}. To go on, ${advice}`;
  return new KvError('invalid-argument', message, { outcome: 'not-applied' });
}

/** Returns the error for a node that answers but belongs to another cluster. */
export function foreignError(found: Cluster, own: Cluster): KvError {
  const which =
    found.id === own.id
      ? 'a node that was removed has created it again'
      : `${found.id}, and this client uses ${own.id}`;
  const message = `another cluster answers there (${which})`;
  return new KvError('unavailable', message, { outcome: 'not-applied' });
}

/** Returns the newest description of each cluster that these members reported. */
function clustersOf(members: readonly Member[]): Cluster[] {
  const newest = new Map<string, Cluster>();
  for (const cluster of members.flatMap(({ health }) => health?.cluster ?? []))
    if (cluster.epoch >= (newest.get(cluster.id)?.epoch ?? 0)) newest.set(cluster.id, cluster);
  return [...newest.values()];
}

/** Rule 4. Nodes of the current cluster that are only restarting must not look replaced. */
function replaces(found: Cluster, current: Cluster, { listed, named }: Sightings): boolean {
  if ([...listed, ...named].some(({ health }) => health && belongsTo(health.cluster, current))) return false;
  if (found.id === current.id && !current.addresses.includes(found.addresses[0]!)) return false;
  const isTakenOver = ({ health, base }: Member): boolean =>
    health?.cluster.id === found.id || found.addresses.includes(base.endpoint);
  // A lone node is a stray if it ran beside the cluster, or stands at an address that the cluster has left.
  const reached = named.filter(({ wasOfCluster }) => wasOfCluster);
  const ranBeside = listed.some(({ strayClusterId }) => strayClusterId === found.id);
  const isOutside = reached.length > 0 && !reached.some(isTakenOver);
  if (found.addresses.length === 1 && (ranBeside || isOutside)) return false;
  return listed.every((member) => !member.wasOfCluster || isTakenOver(member));
}
