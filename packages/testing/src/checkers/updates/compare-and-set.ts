import { describeOperation } from '../describe-operation.js';
import type { Findings } from '../findings.js';
import type { WriteOperation } from '../history.js';
import type { IndexedHistory } from '../indexed-history.js';
import { hides, type KeyHistory } from '../key-history.js';
import { compareVersions, isSameVersion, textOfVersion } from '../version-order.js';
import { describeUpdate } from './describe-update.js';
import { effectsOf, isRuledOut, type Stamped } from './effects.js';
import { answeredTry, isTried, type TriedWrite } from './plain-operations.js';
import { checkRealTime } from './real-time.js';
import { appliesTo, wrongTry } from './update-function.js';
import type { UpdateOperation } from './update-history.js';

/**
 * *Compare-and-set*: a key with updates is a linearizable register for updates, writes at LINEARIZABLE and strong reads. Versions
 * rise in such a register, so the order of its writes is known and needs no search:
 *
 * - An update that took effect did what it was asked to, to the version just before its own. Nothing took effect in between.
 * - Its answer is that of this try. A refusal shows an entry that was in the way, and none of its tries ever takes effect.
 * - An update or a write at LINEARIZABLE takes effect once or never, also if its outcome is unknown.
 * - That order agrees with real time: see `real-time.ts`.
 *
 * A write at QUORUM or ALL may take effect once for each of its versions, and a write at ONE counts only if something strong saw it.
 *
 * Judged: each answered update, and each version that took effect on a key with updates.
 */
export function checkCompareAndSet(history: IndexedHistory, findings: Findings): void {
  const { updates = [], purges = false, expiryToleranceMs, drifts = [] } = history.history;
  for (const update of updates) checkAnswer(update, findings);
  for (const name of new Set(updates.map(({ key }) => key))) {
    const key = history.keys.get(name);
    if (key === undefined) continue;
    const effects = effectsOf(key);
    findings.judged += effects.length;
    checkOnce(effects, findings);
    effects.forEach(({ write }, index) => {
      if (isTried(write)) checkEffect(write, { key, purges, previous: effects[index - 1] }, findings);
    });
    checkRealTime(key, { effects, expiryToleranceMs, drifts }, findings);
  }
}

function checkAnswer(update: UpdateOperation, findings: Findings): void {
  if (update.answer === undefined) return;
  findings.judged += 1;
  const wrong = wrongAnswer(update);
  if (wrong !== undefined) findings.report(update.key, [update], () => `${wrong}: ${describeUpdate(update)}`);
}

function wrongAnswer(update: UpdateOperation): string | undefined {
  const { request, answer } = update;
  if (answer?.kind === 'refused')
    return appliesTo(request, answer.current) ? 'refused though its condition held' : undefined;
  if (answer?.kind !== 'applied') return undefined;
  const tried = answeredTry(update);
  if (tried === undefined) return 'told a version that it was never tried with';
  const isOfTry = answer.sum === undefined || String(answer.sum) === tried.after.value;
  return isOfTry ? undefined : 'told another sum than it wrote';
}

function checkOnce(effects: readonly Stamped[], findings: Findings): void {
  const seen = new Set<number>();
  for (const { write } of effects) {
    if (write.level !== 'linearizable') continue;
    const wrong = seen.has(write.id) ? 'took effect twice' : isRuledOut(write) ? ruledOut : undefined;
    seen.add(write.id);
    if (wrong !== undefined) findings.report(write.key, [write], () => `${wrong}: ${describeWrite(write)}`);
  }
}

const ruledOut = 'took effect, though its client was told otherwise';

interface Surroundings {
  readonly key: KeyHistory;
  readonly purges: boolean;
  /** The write that took effect just before this one. */
  readonly previous: Stamped | undefined;
}

function checkEffect(write: TriedWrite, surroundings: Surroundings, findings: Findings): void {
  const wrong = wrongTry(write.update, write.tried) ?? wrongBase(write, surroundings);
  if (wrong === undefined) return;
  const { previous } = surroundings;
  findings.report(write.key, previous === undefined ? [write] : [previous.write, write], () => {
    const last = previous === undefined ? 'nothing' : describeWrite(previous.write);
    return `${wrong}: ${textOfVersion(write.tried.after.version)} of ${describeWrite(write)}; before it: ${last}`;
  });
}

const passedOver = 'passed over a version that took effect';

function wrongBase({ tried }: TriedWrite, { key, purges, previous }: Surroundings): string | undefined {
  const { before, after } = tried;
  if (before === undefined) {
    if (previous === undefined) return undefined;
    const isPurged = purges && key.writes.some((write) => hidesBetween(write, previous, after));
    return isPurged ? undefined : passedOver;
  }
  if (compareVersions(before.version, after.version) >= 0) return 'its version is not above the one before';
  const writer = key.writerOf(before.version);
  if (writer === undefined || !(before.value === undefined ? hides(writer) : writer.value === before.value))
    return 'applied to something that nobody wrote';
  return previous !== undefined && isSameVersion(previous.version, before.version) ? undefined : passedOver;
}

type Versioned = Pick<Stamped, 'version'>;

function hidesBetween(write: WriteOperation, from: Versioned, below: Versioned): boolean {
  const isBetween = ({ version }: Versioned): boolean =>
    compareVersions(version, from.version) >= 0 && compareVersions(version, below.version) < 0;
  return hides(write) && !isRuledOut(write) && write.stamps.some(isBetween);
}

function describeWrite(write: WriteOperation): string {
  return isTried(write) ? describeUpdate(write.update) : describeOperation(write);
}
