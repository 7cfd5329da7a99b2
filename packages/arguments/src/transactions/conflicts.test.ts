import { expect, test } from '@jest/globals';
import { KvError } from '@kv/errors';

import type { KeyQueues } from '../updates/key-queues.js';
import { TimeBudget } from '../updates/time-budget.js';
import { Conflicts } from './conflicts.js';

const lateness = 'the key changed 1 times';
const doubt = '; whether it takes effect is unknown';

test.each([
  [
    'an outage',
    new KvError('unavailable', 'too few replicas'),
    '; the last attempt ended with: too few replicas',
  ],
  [
    'an unknown outcome',
    new KvError('timeout', `no answer${doubt}`, { outcome: 'unknown' }),
    `${doubt}; the last attempt ended with: no answer`,
  ],
  ['overload', new KvError('timeout', 'no answer', { reason: 'cluster-overloaded' }), ''],
  [
    'a refusal',
    new KvError('overloaded', 'the cluster is overloaded'),
    '; the last attempt ended with: the cluster is overloaded',
  ],
  [
    'a host with a misleading name',
    new KvError('timeout', 'overloaded:1'),
    '; the last attempt ended with: overloaded:1',
  ],
])(
  'a step that tells of %s after a lost race names the conflict, and adds only what is news',
  (_, error, ending) => {
    const conflicts = new Conflicts({ monotonicMs: () => 500 });
    const budget = new TimeBudget(
      { timeoutMsDefault: 500 },
      { clock: { monotonicMs: () => 0 }, queues: undefined as unknown as KeyQueues },
    );
    conflicts.note();

    expect(conflicts.explain(error, budget, () => lateness, 'transaction-conflict')).toMatchObject({
      message: lateness + ending,
      ...(error.code === 'timeout' && { reason: 'transaction-conflict' }),
    });
  },
);
