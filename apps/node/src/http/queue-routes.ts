/** The console's view of `kv queue`. */
import type { QueueAnswer, QueueChange, QueueChangeResult, QueueRow } from '@kv/console';
import type { QueueSurvey } from '@kv/doctor';
import { KvError } from '@kv/errors';
import type { QueueStats } from '@kv/queue';

import { type Fields, textIn } from './fields.js';
import type { Routes } from './http.js';
import { post } from './key-routes.js';
import type { UserReads } from './user-reads.js';

export function queueRoutes(reads: UserReads): Routes {
  return {
    '/api/queue': post('range', async (fields, context): Promise<QueueAnswer> => ({
      queue: await reads.queue(textIn(fields, 'name'), context),
    })),
    '/api/change-queue': post('putIf', async (fields, context): Promise<QueueChangeResult> => ({
      isApplied: await reads.change(changeIn(fields), context),
    })),
  };
}

export function queueRows({ queues }: QueueSurvey<QueueStats>): QueueRow[] {
  return [...queues].map(([name, stats]) => ({
    name,
    isPaused: stats.isPaused,
    rateLimitedMs: stats.rateLimitedMs,
    oldestWaitMs: stats.oldestWaitMs,
    hasDueJobs: stats.hasDueJobs,
    dead: stats.dead,
    workers: stats.workers.length,
    pausedGroups: stats.pausedGroups.length,
  }));
}

function changeIn(fields: Fields): QueueChange {
  const name = textIn(fields, 'name');
  const { action } = fields;
  if (action === 'retry' || action === 'remove') return { name, action, key: textIn(fields, 'key') };
  if (action === 'pause' || action === 'resume')
    return { name, action, group: 'group' in fields ? textIn(fields, 'group') : undefined };
  throw new KvError('invalid-argument', 'action: expected pause, resume, retry or remove');
}
