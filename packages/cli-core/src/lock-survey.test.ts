import { setImmediate as nextTurn } from 'node:timers/promises';

import { describe, expect, it } from '@jest/globals';
import type { ClusterDescription, NodeStatus } from '@kv/client';
import { KvError } from '@kv/errors';
import { hashKey, partitionOfHash } from '@kv/storage';

import type { ImportClient } from './ports.js';
import { LockSurvey } from './lock-survey.js';

type Report = Partial<NodeStatus> | KvError | 'frozen';

const partitions = 64;
const [job, data] = [Buffer.from('job'), Buffer.from('data')];
const partitionOf = (key: Buffer): number => partitionOfHash(hashKey(key), partitions);
const noLocks = { locks: { partitions: [] } };
const lockOfJob = { locks: { partitions: [partitionOf(job)] } };
const everyPartitionAt = (...owners: number[]): number[][] =>
  Array.from({ length: partitions }, () => owners);

/**
 * Returns a survey that has asked the members at time 0. The first three own every partition, and the reports
 * may be changed later.
 */
async function surveyOf(reports: Report[], more: Partial<ClusterDescription> = {}): Promise<LockSurvey> {
  const members = reports.map((_, number) => ({
    id: `${number}`,
    number,
    address: `${number}`,
    state: 'up',
  }));
  const cluster = { epoch: 1, members, partitions: everyPartitionAt(0, 1, 2), ...more };
  const client: Pick<ImportClient, 'describe' | 'status'> = {
    describe: () => Promise.resolve(cluster as ClusterDescription),
    status(id) {
      const report = reports[Number(id)]!;
      if (report === 'frozen') return new Promise(() => undefined);
      return report instanceof KvError
        ? Promise.reject(report)
        : Promise.resolve({ id, ...report } as NodeStatus);
    },
  };
  const survey = new LockSurvey({ client, signal: new AbortController().signal });
  // A survey begins only once the import has proved to be large.
  for (let keys = 0; keys < 5_000; keys += 1) survey.mayBeLock(data, 0);
  await nextTurn();
  return survey;
}

const silentMembers: [string, Report][] = [
  ['is down', new KvError('unavailable', 'no connection')],
  ['is frozen', 'frozen'],
  ['runs a release that reports no locks', {}],
  ['may lack records of the partition', { ...noLocks, damagedPartitions: [partitionOf(data)] }],
  ['is not admitted', { ...noLocks, standing: { isAdmitted: false } as NodeStatus['standing'] }],
];

describe('the survey of locks', () => {
  it('asks for reads only in partitions where some owner has a lock', async () => {
    const survey = await surveyOf([noLocks, lockOfJob, noLocks]);
    expect([survey.mayBeLock(job, 1), survey.mayBeLock(data, 1)]).toEqual([true, false]);
  });

  it('notices a lock that is taken during the import, although a member is frozen', async () => {
    const reports: Report[] = ['frozen', noLocks, noLocks];
    const survey = await surveyOf(reports);
    reports[1] = lockOfJob;
    expect(survey.mayBeLock(job, 100)).toBe(false);
    await nextTurn();
    expect([survey.mayBeLock(job, 300), survey.mayBeLock(data, 300)]).toEqual([true, false]);
  });

  it('asks for every read once its answers are older than a quarter of a second', async () => {
    const survey = await surveyOf([noLocks, noLocks, noLocks]);
    expect([survey.mayBeLock(data, 250), survey.mayBeLock(data, 251)]).toEqual([false, true]);
  });

  it.each(silentMembers)('goes by the other two owners if one %s', async (_, report) => {
    const survey = await surveyOf([report, lockOfJob, noLocks]);
    expect([survey.mayBeLock(job, 1), survey.mayBeLock(data, 1)]).toEqual([true, false]);
  });

  it.each(silentMembers)('asks for the read if one owner is frozen and another %s', async (_, report) => {
    const survey = await surveyOf([report, 'frozen', noLocks, noLocks]);
    expect(survey.mayBeLock(data, 1)).toBe(true);
  });

  it('needs a majority of the future owners too while the members change', async () => {
    const nextPartitions = everyPartitionAt(1, 2, 3);
    const known = await surveyOf([noLocks, noLocks, 'frozen', noLocks], { nextPartitions });
    const unknown = await surveyOf([noLocks, noLocks, 'frozen', 'frozen'], { nextPartitions });
    expect([known.mayBeLock(data, 1), unknown.mayBeLock(data, 1)]).toEqual([false, true]);
  });
});
