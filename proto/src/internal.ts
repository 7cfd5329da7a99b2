/** Package kv.internal.v1: what the nodes of one cluster speak among themselves. May change with any version. */
export {
  LinkRequest,
  LinkResponse,
  ReplicaDefinition,
  type ReplicaServiceImplementation,
} from './gen/kv/internal/v1/link.js';
export { NoticesRequest, NoticesResponse } from './gen/kv/internal/v1/notice.js';
export {
  CompareRequest,
  CompareResponse,
  DigestRequest,
  DigestResponse,
  Directory,
  DirectoryVerdict,
  Incarnation,
  OpenPromises,
  PartitionDigest,
  JoinRequest,
  JoinResponse,
  PingRequest,
  PingResponse,
  ReadRangeRequest,
  ReadRangeResponse,
  ReadRequest,
  ReadResponse,
  ReadStatus,
  RepairRequest,
  RepairResponse,
  ReplyHeader,
  RoundRequest,
  RoundResponse,
  RequestHeader,
  ScanPartitionRequest,
  ScanPartitionResponse,
  WriteRequest,
  WriteResponse,
  WriteResults,
  WriteStatus,
} from './gen/kv/internal/v1/replica.js';
export { SampleRequest, SampleResponse } from './gen/kv/internal/v1/sample.js';
export {
  KeyState,
  RecallResponse,
  TraceRequest,
  TraceResponse,
  TransactionId,
  UpdateKind,
  UpdateRequest,
  UpdateResponse,
} from './gen/kv/internal/v1/update.js';

export { replicaMethods } from './replica-methods.js';
export type { Heartbeat, View, Votes } from './gen/kv/internal/v1/view.js';
