import { expect, test } from '@jest/globals';
import { testCluster } from '@kv/simulator';

import { optionsOf } from '../src/command-line.js';
import { startGateway } from '../src/index.js';
import { RawClient } from './raw-client.js';

test.each([
  [['--zone', 'a'], { KV_ZONE: 'b' }, 'a'],
  [[], { KV_ZONE: 'b' }, 'b'],
  [['--zone', ''], { KV_ZONE: 'b' }, undefined],
  [[], { KV_ZONE: '' }, undefined],
  [[], {}, undefined],
])(
  "with %j and %j, the gateway's own client and that of a user get the zone %s, and keep no order",
  async (flags, env, zone) => {
    const cluster = await testCluster({ nodes: 1, time: 'ticking' });
    const given: unknown[] = [];
    const gateway = await startGateway(
      { ...optionsOf([...flags, '--port', '0'], env), endpoints: cluster.endpoints },
      {
        connect(options) {
          given.push({ zone: options.zone, ordering: options.ordering });
          return cluster.client({ keyEncoding: 'binary', valueEncoding: 'binary' });
        },
        clock: { nowMs: () => cluster.clock.nowMs(), monotonicMs: () => 0 },
        timers: cluster.timers,
      },
    );
    const client = await RawClient.connect(gateway.port);

    const reply = await client.send('AUTH', 'default', 'password');
    client.socket.destroy();
    await gateway.stop();
    await cluster.stop();

    const expected = { zone, ordering: false };
    expect([reply, ...given]).toEqual(['+OK', expected, expected]);
  },
);
