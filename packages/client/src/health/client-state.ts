/** What is known about this client itself, against which the delays of nodes are judged. */
export class ClientState {
  /** When the client was last busy with operations for any node, by the monotonic clock. `EndpointPool` writes it. */
  busyAtMs = -Infinity;
  /** The round trip to the farthest node, for which even a near node's answers may wait. It is 0 on a local network. `DistanceChecks` writes it. */
  farthestMs = 0;
}
