import { expect, it } from '@jest/globals';
import type { ClusterMember } from '@kv/client';

import { startAdvice } from './start-advice.js';

function adviceFor(address: string, addresses: readonly string[], remove: string[] = []): string {
  const members = addresses.map((each, index): ClusterMember => ({
    id: `n${index}`,
    number: index + 1,
    address: each,
    zone: '',
    state: 'up',
  }));
  return startAdvice({ add: { id: 'new', address }, remove }, { members, isOpen: false }).join('\n');
}

it.each([
  ['10.0.0.4:7000', '10.0.0.1:7000', '--host 10.0.0.4 --join 10.0.0.1:7000', '0.0.0.0'],
  ['localhost:7004', 'localhost:7001', '--host localhost --join localhost:7001', '0.0.0.0'],
  ['[fd00::4]:7000', '[fd00::1]:7000', '--host fd00::4 --join "[fd00::1]:7000"', '::'],
  ['fd00::4', '[fd00::1]:50051', '--host fd00::4 --join "[fd00::1]:50051"', '::'],
  ['127.0.0.1:7004', '127.0.0.1:7001', '--host 127.0.0.1 --join 127.0.0.1:7001', '0.0.0.0'],
])('the command for a new member at %s listens on its host', (address, member, flags, wildcard) => {
  expect(adviceFor(address, [member]).split('\n')).toEqual([
    expect.stringContaining(`: kv-node --id new ${flags}`),
    expect.stringContaining('--tls-*, --users and --cluster-secret'),
    expect.stringMatching(/its certificate must name .* LIST needs all their hosts/),
    expect.stringContaining(`behind NAT or a proxy, use --host ${wildcard} instead`),
  ]);
});

it('the command for a host name listens on all addresses, since the name may be loopback on its own machine', () => {
  expect(adviceFor('db4', ['db1:50051'])).toContain('kv-node --id new --host 0.0.0.0 --join db1:50051');
});

it('the command joins through the replaced member only if no other one runs', () => {
  expect(adviceFor('d:1', ['a:1', 'b:1'], ['n0'])).toContain('--join b:1');
  expect(adviceFor('d:1', ['a:1'], ['n0'])).toContain('--join a:1');
});

it('the advice names the members on loopback, which another machine cannot reach', () => {
  const advice = adviceFor('10.0.0.4:1', ['localhost:1', '[::1]:2', '10.0.0.3:1']);
  expect(advice).toContain('--join 10.0.0.3:1');
  expect(advice).toContain('do not reach the loopback address of n0, n1.');
});
