import type { ClusterDescription, NodeStatus, NodeVitals } from '@kv/proto';

/** The methods of `KvClient` that the doctor calls. */
export interface DoctorClient {
  describe(options?: CallOptions): Promise<ClusterDescription>;
  status(endpoint: string, options?: CallOptions): Promise<NodeStatus>;
  vitals(endpoint: string, options?: CallOptions): Promise<NodeVitals>;
}

interface CallOptions {
  readonly signal?: AbortSignal | undefined;
  readonly timeoutMs?: number | undefined;
}
