/** Asks every owner of a key what it holds. Nothing is written back, so asking does not change the answer. */
import { physicalMs } from '@kv/hlc';
import { memberNumbered } from '@kv/membership';
import type { ExplainResponse } from '@kv/proto';
import type { ReadAnswer } from '@kv/replication';
import { hashKey, partitionOfHash } from '@kv/storage';

import { surveyTimeoutMs } from '../limits.js';
import { type Copy, judgeCopies } from '../monitoring/verdict.js';
import type { NodePorts } from '../ports.js';
import type { NodeParts } from './parts.js';

export function createExplainer(
  parts: NodeParts,
  ports: NodePorts,
): (key: Uint8Array) => Promise<ExplainResponse> {
  const { identity, views, epochs, hlc, coordinator } = parts;
  const idOf = (member: number): string => memberNumbered(views.view, member)?.id ?? `member ${member}`;

  const ask = (member: number, key: Uint8Array, wantValues: boolean): Promise<ReadAnswer> =>
    new Promise((resolve) => {
      const deadlineAtMs = ports.clock.monotonicMs() + surveyTimeoutMs;
      const request = { keys: [key], at: hlc.current(), wantValues, deadlineAtMs, isAlone: true };
      const cancel = ports.timers.after(surveyTimeoutMs, () => resolve({ kind: 'unreachable' }));
      epochs.current.coordinated.replica(member)?.read(request, {
        onAnswers: (_, answers, first) => {
          cancel();
          resolve(answers.answerAt(first));
        },
      });
    });

  /** The head of a renewed record does not tell its version, nor does that of an intent tell its entries. */
  const copyOf = async (member: number, key: Uint8Array): Promise<Copy> => {
    const answer = await ask(member, key, false);
    const needsWhole = answer.kind === 'head' && (answer.head.isRenewed || answer.head.hasIntent);
    return { member, answer: needsWhole ? await ask(member, key, true) : answer };
  };

  return async (key) => {
    coordinator.check.key(key);
    const partition = partitionOfHash(hashKey(key), identity.partitions);
    const copies = await Promise.all(
      epochs.current.placement.owners(partition).map((member) => copyOf(member, key)),
    );
    return { partition, ...judgeCopies(copies, { idOf, nowMs: physicalMs(hlc.current()) }) };
  };
}
