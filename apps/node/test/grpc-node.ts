import { createRecordingLogger, type RecordingLogger } from '@kv/testing';
import { ClusterDefinition, errorTrailerKey, KVDefinition, kvErrorFromFailure } from '@kv/proto';
import type { KvError } from '@kv/errors';
import { type CallOptions, type Channel, ClientError, createChannel, createClient } from 'nice-grpc';

import {
  createNode,
  type Node,
  type NodeOptions,
  type NodePorts,
  type PeerConnection,
} from '../src/index.js';
import type { NodeComposition } from '../src/simulator-hooks.js';
import { tickingPorts } from './ticking-ports.js';

export interface GrpcNode {
  readonly node: Node;
  readonly logger: RecordingLogger;
}

/** A cluster of one on a free port of 127.0.0.1, with files in memory. */
export async function startGrpcNode(
  options: Partial<NodeOptions> = {},
  given: Partial<NodePorts> = {},
  seams: NodeComposition = {},
): Promise<GrpcNode> {
  const logger = createRecordingLogger();
  const ports = { ...tickingPorts(logger), openFilesMax: undefined, ...given };
  const node = await createNode({ dataDirectory: 'data', partitions: 16, port: 0, ...options }, ports, seams);
  await node.serving();
  return { node, logger };
}

export function clientsOf(channel: Channel) {
  return { kv: createClient(KVDefinition, channel), cluster: createClient(ClusterDefinition, channel) };
}

/** Creates a channel with its own connection, which no other channel to the address shares. */
export function channelTo({ address }: { readonly address: string }): Channel {
  return createChannel(address, undefined, { 'grpc.use_local_subchannel_pool': 1, 'grpc.enable_retries': 0 });
}

/** Connects to the node as another member would. */
export function peerOf({ address }: { readonly address: string }): PeerConnection {
  return tickingPorts().transport.connect(address);
}

export interface Failure {
  readonly status: number;
  readonly error: KvError;
  readonly hasTrailer: boolean;
}

/** Returns the status and the decoded error trailer of a call that fails. */
export async function failureOf(call: (options: CallOptions) => Promise<unknown>): Promise<Failure> {
  let trailer: Uint8Array | undefined;
  const options: CallOptions = { onTrailer: (metadata) => void (trailer = metadata.get(errorTrailerKey)) };
  try {
    await call(options);
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    const { code: status, details } = error;
    return {
      status,
      error: kvErrorFromFailure({ status, details, trailer }),
      hasTrailer: trailer !== undefined,
    };
  }
  throw new Error('the call succeeded');
}
