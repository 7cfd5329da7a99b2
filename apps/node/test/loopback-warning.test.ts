import { expect, it } from '@jest/globals';
import { createRecordingLogger } from '@kv/testing';

import { createNode } from '../src/index.js';
import { tickingPorts } from './ticking-ports.js';

// A node that is alone never calls its own address.
it.each([
  [{ advertise: '192.0.2.4:50051' }, 1],
  [{ advertise: '[2001:db8::4]:50051', host: 'localhost' }, 1],
  [{ advertise: 'kv4.example:50051' }, 1],
  [{ advertise: '192.0.2.4:50051', host: '0.0.0.0', openAccess: true }, 0],
  [{ advertise: 'localhost:50051' }, 0],
  [{}, 0],
])('a node with %j serves, and warns %d times that it listens only on loopback', async (options, count) => {
  const logger = createRecordingLogger();
  const node = await createNode(
    { dataDirectory: 'data', partitions: 16, port: 0, ...options },
    tickingPorts(logger),
  );
  await node.serving();
  await node.stop();
  const warnings = logger.entries.filter(({ message }) => /only on loopback.*--host/.test(message));
  expect(warnings).toHaveLength(count);
});
