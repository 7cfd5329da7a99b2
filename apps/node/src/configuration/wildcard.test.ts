import { describe, expect, it } from '@jest/globals';

import { confirmIdentity, createIdentity } from '../membership/identity/resolve-identity.js';
import { parsePeerList } from './peer-list.js';

const nobody = () => Promise.resolve(undefined);
const ports = { random: { uint32: () => 1 }, findCluster: nobody, describeAt: nobody };
const peersOf = (text: string) => parsePeerList(text) as Exclude<ReturnType<typeof parsePeerList>, string>;

describe('an address that means all addresses of a machine', () => {
  it.each(['0.0.0.0:50051', '[::]:50051', '[0:0:0:0:0:0:0:0]:50051', '[::ffff:0.0.0.0]:50051'])(
    '%s is refused where others shall reach a node',
    async (address) => {
      const peers = peersOf(`a@${address},b@10.0.0.2:50051`);
      const told = { id: 'a', dataDirectory: 'data' };
      await expect(createIdentity({ ...told, peers }, ports)).rejects.toMatchObject({
        reason: 'usage',
        message: expect.stringMatching(/^--peers: .*all addresses/),
      });
      await expect(createIdentity({ ...told, advertise: address }, ports)).rejects.toMatchObject({
        reason: 'usage',
        message: expect.stringMatching(/^--advertise: .*all addresses/),
      });
    },
  );

  it('stays where a cluster on one machine was created with it', async () => {
    const peers = peersOf('a@0.0.0.0:1,b@0.0.0.0:2');
    const shape = { peers, replicationFactor: 2, partitions: 16 };
    const stored = { ...shape, id: 'a', directoryId: '0'.repeat(32), clusterId: '0'.repeat(32) };
    const options = { id: 'a', dataDirectory: 'data', peers };
    expect((await confirmIdentity(options, { identity: stored, stored: undefined }, ports)).identity).toBe(
      stored,
    );
  });
});
