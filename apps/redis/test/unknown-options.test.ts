import { expect, it } from '@jest/globals';
import { testCluster } from '@kv/simulator';

import { startGateway } from '../src/gateway.js';

it('a gateway refuses an unknown option when it starts and when it stops', async () => {
  await using cluster = await testCluster({ nodes: 1, time: 'ticking' });
  const options = { endpoints: [], port: 0 };
  const ports = { connect: () => cluster.client({ keyEncoding: 'binary', valueEncoding: 'binary' }) };
  const misspelt = { ...options, keyprefix: 'redis:' };
  await expect(startGateway(misspelt, ports)).rejects.toThrow('did you mean keyPrefix?');

  const gateway: { stop(options?: object): Promise<void> } = await startGateway(options, ports);
  await expect(gateway.stop({ force: true })).rejects.toThrow('force: there is no such option');
  await gateway.stop();
});
