import { ClusterDefinition, KVDefinition } from '@kv/proto';
import { ReplicaDefinition } from '@kv/proto/internal';
import { HealthDefinition } from 'nice-grpc-server-health';
import { ServerReflection, ServerReflectionService } from 'nice-grpc-server-reflection';

import { publicRequestBytesMax } from '../limits.js';
import type { ServedMethod } from '@kv/streams';
import { decoded } from './single-call.js';
import { readDescriptors } from './descriptors.adapter.js';

export const serviceNames: readonly string[] = [
  KVDefinition.fullName,
  ClusterDefinition.fullName,
  ReplicaDefinition.fullName,
];

/**
 * Returns the methods of the standard reflection service by path. Tools such as grpcurl learn the services from it, and most
 * still ask for it under its old name `v1alpha`.
 */
export function reflectionMethods(): readonly (readonly [string, ServedMethod])[] {
  const { path, requestDeserialize, responseSerialize } = ServerReflectionService.serverReflectionInfo;
  const service = ServerReflection(readDescriptors(), [...serviceNames, HealthDefinition.fullName]);
  const method: ServedMethod = {
    requestBytesMax: publicRequestBytesMax,
    isStream: true,
    open: (call) => {
      let answered = Promise.resolve();
      const answer = async (message: Buffer): Promise<void> => {
        const requests = one(decoded({ decode: requestDeserialize }, message));
        for await (const response of service.serverReflectionInfo(requests, undefined as never))
          call.send(responseSerialize(response));
      };
      return {
        onMessage: (message) => {
          answered = answered.then(() => answer(message));
          answered.catch((error: unknown) => call.fail(error));
        },
        // A failure has ended the call already; unhandled here, it would end the process.
        onEnd: () => void answered.catch(() => undefined).then(() => call.end()),
      };
    },
  };
  return [path, path.replace('.v1.', '.v1alpha.')].map((name) => [name, method]);
}

// oxlint-disable-next-line typescript/require-await -- the library asks for an asynchronous iterable
async function* one<T>(value: T): AsyncGenerator<T, void, undefined> {
  yield value;
}
