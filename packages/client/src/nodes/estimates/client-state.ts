/** What is known about this client itself, against which the delays of nodes are judged. */
export class ClientState {
  /** When the client was last busy with operations for any node, by the monotonic clock. `EndpointPool` writes it. */
  busyAtMs = -Infinity;
  /** The round trip to the farthest node, for which even a near node's answers may wait. It is 0 on a local network. `DistanceChecks` writes it. */
  farthestMs = 0;
  /** When all nodes were last silent for so long that no slow line explains it. `checkLateNodes` writes it. */
  pausedAtMs = -Infinity;
  /** When a node last refused an operation because of its load. `Overload` writes it. */
  refusedAtMs = -Infinity;
  /** When a node last said that very many clients are checking it. `TimedCalls` writes it. */
  crowdedAtMs = -Infinity;
}
