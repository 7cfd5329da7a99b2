import { createNode, type NodeOptions, systemPorts } from '@kv/node';
import { createRecordingLogger } from '@kv/testing';

import type { Stage } from './stage.js';

/** A node within the test's process, on a real port of loopback. It may not serve yet. */
export async function startInProcess(stage: Stage, options: Partial<NodeOptions>) {
  const logger = createRecordingLogger();
  const port = options.peers === undefined ? 0 : undefined;
  const node = await createNode(
    { dataDirectory: ':memory:', port, partitions: 4, probeIntervalMs: 100, ...options },
    systemPorts({ logger }),
  );
  stage.atEnd(() => node.stop({ drainMs: 0 }));
  return Object.assign(node, { log: () => JSON.stringify(logger.entries) });
}
