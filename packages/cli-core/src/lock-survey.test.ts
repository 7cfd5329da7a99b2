import { setImmediate as nextTurn } from 'node:timers/promises';

import { describe, expect, it } from '@jest/globals';
import type { ClusterDescription, NodeStatus } from '@kv/client';
import { KvError } from '@kv/errors';
import { hashKey, partitionOfHash } from '@kv/storage';

import type { ImportClient } from './ports.js';
import { LockSurvey } from './lock-survey.js';

const partitions = 64;
const [job, data] = [Buffer.from('job'), Buffer.from('data')];
const noLocks = { partitions: [] };
const lockOfJob = { partitions: [partitionOfHash(hashKey(job), partitions)] };

/** Returns a survey that has asked the members at time 0. The reports are by member, and may be changed later. */
async function surveyOf(reports: Record<string, NodeStatus['locks'] | KvError>): Promise<LockSurvey> {
  const members = Object.keys(reports).map((id) => ({ id, address: id, state: 'up' }));
  const client: Pick<ImportClient, 'describe' | 'status'> = {
    describe: () =>
      Promise.resolve({ members, partitions: Array(partitions) } as unknown as ClusterDescription),
    status(id) {
      const locks = reports[id];
      return locks instanceof KvError ? Promise.reject(locks) : Promise.resolve({ id, locks } as NodeStatus);
    },
  };
  const survey = new LockSurvey({ client, signal: new AbortController().signal });
  // A survey begins only once the import has proved to be large.
  for (let keys = 0; keys < 5_000; keys += 1) survey.mayBeLock(data, 0);
  await nextTurn();
  return survey;
}

describe('the survey of locks', () => {
  it('asks for reads only in partitions where some member has a lock', async () => {
    const survey = await surveyOf({ a: noLocks, b: lockOfJob, c: noLocks });
    expect([survey.mayBeLock(job, 1), survey.mayBeLock(data, 1)]).toEqual([true, false]);
  });

  it('notices a lock that is taken during the import', async () => {
    const reports: Record<string, NodeStatus['locks']> = { a: noLocks };
    const survey = await surveyOf(reports);
    reports['a'] = lockOfJob;
    expect(survey.mayBeLock(job, 100)).toBe(false);
    await nextTurn();
    expect([survey.mayBeLock(job, 101), survey.mayBeLock(data, 101)]).toEqual([true, false]);
  });

  it('asks for every read once its answers are older than a quarter of a second', async () => {
    const survey = await surveyOf({ a: noLocks });
    expect([survey.mayBeLock(data, 250), survey.mayBeLock(data, 251)]).toEqual([false, true]);
  });

  it.each([
    ['does not answer', new KvError('unavailable', 'no connection')],
    ['runs a release that reports no locks', undefined],
  ])('asks for every read if a member %s', async (_, report) => {
    const survey = await surveyOf({ a: noLocks, b: report });
    expect(survey.mayBeLock(data, 1)).toBe(true);
  });
});
