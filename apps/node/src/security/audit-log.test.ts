import { expect, it } from '@jest/globals';
import { Grants } from '@kv/access';
import { createRecordingLogger } from '@kv/testing';

import { AuditLog } from './audit-log.js';
import { localPrincipal, type Principal } from './principal.js';

const user = (name: string, address = '10.0.0.1'): Principal => ({
  address,
  identity: () => ({ kind: 'user', name, grants: new Grants({}) }),
});

function setUp() {
  const logger = createRecordingLogger();
  let nowMs = 0;
  const audit = new AuditLog({ logger, clock: { monotonicMs: () => nowMs, nowMs: () => nowMs } });
  const deleteAt = (second: number, principal: Principal, deletes: number): void => {
    nowMs = second * 1_000;
    audit.countDeletes(principal, deletes);
  };
  return { deleteAt, logged: () => logger.entries.map(({ fields }) => fields) };
}

it('names a user at the 500th delete within any minute, from whichever addresses', () => {
  const { deleteAt, logged } = setUp();
  deleteAt(0, user('ada'), 1);
  deleteAt(59, user('ada'), 250);
  deleteAt(61, user('ada'), 249);
  deleteAt(61, user('bob'), 499);
  expect(logged()).toEqual([]);
  deleteAt(62, user('ada', '10.0.0.2'), 1);
  expect(logged()).toEqual([{ user: 'ada', from: '10.0.0.2' }]);
});

it('names a user who goes on deleting once a minute', () => {
  const { deleteAt, logged } = setUp();
  for (let second = 0; second < 150; second += 1) deleteAt(second, user('ada'), 1_000);
  expect(logged()).toHaveLength(3);
});

it('names nobody who deletes fewer than 500 keys a minute', () => {
  const { deleteAt, logged } = setUp();
  for (let second = 0; second < 600; second += 1) deleteAt(second, user('ada'), 8);
  expect(logged()).toEqual([]);
});

it('counts by address where there are no users', () => {
  const { deleteAt, logged } = setUp();
  for (const address of ['10.0.0.1', '10.0.0.2', '10.0.0.2'])
    deleteAt(0, { ...localPrincipal, address }, 300);
  expect(logged()).toEqual([{ from: '10.0.0.2' }]);
});
