export {
  type ClusterDescription,
  clusterDescriptionOf,
  type ClusterMember,
  type EvictionStatus,
  nextOwnersOf,
  type NodeStatus,
  nodeStatusOf,
  type NodeVitals,
  type PurgingStatus,
} from './cluster-description.js';
