import { describeOperation } from '../describe-operation.js';
import type { Findings } from '../findings.js';
import type { History, ReadOperation } from '../history.js';
import { isStrong, isWrite } from '../key-history.js';
import { describeUpdate } from './describe-update.js';
import { counterOf } from './update-function.js';
import type { UpdateOperation } from './update-history.js';

/**
 * *Counters*: on a key that only increments change, and that never expires, every sum that an increment or a
 * strong read tells lies between two bounds. It includes all increments that were acknowledged before, and at
 * most those that had begun and were not answered `not applied`. This needs no tries, so it also judges a
 * history of real processes.
 *
 * Judged: each such sum.
 */
export function checkCounters({ updates = [], operations }: History, findings: Findings): void {
  const counters = new Map<string, UpdateOperation[]>(updates.map(({ key }) => [key, []]));
  for (const update of updates) {
    const { key, request } = update;
    if (request.kind === 'increment' && request.ttlMs === 0 && isStrong(update))
      counters.get(key)?.push(update);
    else counters.delete(key);
  }
  if (counters.size === 0) return;
  for (const operation of operations) if (isWrite(operation)) counters.delete(operation.key);
  for (const operation of [...updates, ...operations.filter((each) => each.kind === 'get')]) {
    const increments = counters.get(operation.key);
    const sum = sumOf(operation);
    if (increments === undefined || sum === undefined || !isStrong(operation)) continue;
    findings.judged += 1;
    const { least, most } = boundsOf(increments, operation);
    if (sum >= least && sum <= most) continue;
    findings.report(operation.key, [operation], () => {
      const told = 'request' in operation ? describeUpdate(operation) : describeOperation(operation);
      return `the sum ${sum} is not between ${least} and ${most}: ${told}`;
    });
  }
}

type Telling = UpdateOperation | ReadOperation;

function sumOf({ answer }: Telling): bigint | undefined {
  if (answer === undefined || answer.kind === 'refused' || answer.kind === 'no-counter') return undefined;
  if (answer.kind === 'applied') return answer.sum;
  return counterOf(answer.kind === 'value' ? answer.value : undefined);
}

function boundsOf(increments: readonly UpdateOperation[], telling: Telling): { least: bigint; most: bigint } {
  const bounds = { least: 0n, most: 0n };
  for (const increment of increments) {
    const { request, outcome, beganMs, endedMs } = increment;
    if (request.kind !== 'increment' || outcome === 'not-applied' || beganMs > telling.endedMs) continue;
    const isCertain = increment === telling || (outcome === 'ok' && endedMs < telling.beganMs);
    if (isCertain || request.by < 0n) bounds.least += request.by;
    if (isCertain || request.by > 0n) bounds.most += request.by;
  }
  return bounds;
}
