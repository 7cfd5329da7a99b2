import { checkNames, namesOf } from '@kv/arguments';

import { StartFailure } from '../errors.js';
import type { NodeOptions } from '../options.js';

const optionNames = namesOf<NodeOptions>({
  tlsCertFile: true,
  tlsKeyFile: true,
  tlsCaFile: true,
  tlsClientAuth: true,
  usersFile: true,
  clusterSecretFile: true,
  transition: true,
  openAccess: true,
  id: true,
  host: true,
  port: true,
  advertise: true,
  dataDirectory: true,
  peers: true,
  join: true,
  replicationFactor: true,
  partitions: true,
  zone: true,
  weight: true,
  durability: true,
  durabilityIntervalMs: true,
  snapshotIntervalMs: true,
  memoryBytesMax: true,
  evictPrefixes: true,
  quotas: true,
  acceptDataLoss: true,
  requestTimeoutMs: true,
  connectionsMax: true,
  clientRequestsMax: true,
  handshakeTimeoutMs: true,
  idleTimeoutMs: true,
  tcpFrames: true,
  httpPort: true,
  httpHost: true,
  slowOperationMs: true,
  antiEntropyIntervalMs: true,
  purgeIntervalMs: true,
  purgeDelayMs: true,
  changeNoQuorumMs: true,
  changeNoProgressMs: true,
  rebuildPauseMs: true,
  probeIntervalMs: true,
  probeIntervalAtStartMs: true,
  probeTimeoutMs: true,
  clockSampleIntervalMs: true,
});

/** @throws StartFailure `usage` for an unknown option. A misspelt `usersFile` would start a node that asks for no token. */
export function checkOptionNames(options: NodeOptions): void {
  try {
    checkNames(options, optionNames);
  } catch (error) {
    throw new StartFailure('usage', (error as Error).message);
  }
}
