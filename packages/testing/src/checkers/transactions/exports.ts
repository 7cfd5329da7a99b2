/**
 * Judges an export by what clients were told. An export that claims a moment must be one read of all keys under its prefix, which fits one
 * strictly serial order with everything that had ended before that moment. Any other export must hold each key that existed throughout.
 *
 * An export shows what would have remained if all clients had died at its moment. So an operation that was in flight counts as `unknown`,
 * whatever its client was told later, and each export is judged by itself. A value that expires before the export ends may be missing.
 */
import type { SerialOperation, SerialRead } from './serial-history.js';
import { checkSerialOrder, type SerialOptions } from './serial-order.js';

/** An export that was read to its end. */
export interface FinishedExport {
  /** Names the export in messages. */
  readonly name: string;
  readonly prefix: string;
  readonly beganMs: number;
  /** When the first page of its moment arrived. It is undefined if the export claims no moment. */
  readonly momentByMs: number | undefined;
  readonly endedMs: number;
  readonly entries: readonly SerialRead[];
}

/** Returns a sentence for each violation that it finds. */
export function checkExport(
  exported: FinishedExport,
  history: readonly SerialOperation[],
  options: SerialOptions,
): string[] {
  const { name, prefix, momentByMs, endedMs, entries } = exported;
  const values = new Map<string, string | undefined>();
  for (const { key, entry } of entries) {
    if (values.has(key)) return [`${name} holds ${key} twice`];
    if (!key.startsWith(prefix)) return [`${name} holds ${key}, which lacks its prefix`];
    values.set(key, entry?.value);
  }
  const begun = history.filter(({ kind, beganMs }) => kind !== 'weak' && beganMs <= (momentByMs ?? endedMs));
  const absences = [...new Set(begun.flatMap(({ writes }) => writes.map(({ key }) => key)))]
    .filter((key) => key.startsWith(prefix) && !values.has(key))
    .map((key) => ({ key, entry: undefined }));

  const judge = (beganMs: number, readsOfEach: readonly SerialRead[][]): string[] => {
    const reader = { name, kind: 'atomic', beganMs, endedMs, outcome: 'ok', writes: [] } as const;
    const past = begun.map((operation) => asOf(beganMs, operation));
    return checkSerialOrder([...past, ...readsOfEach.map((reads) => ({ ...reader, reads }))], options);
  };
  if (momentByMs === undefined)
    return judge(
      exported.beganMs,
      absences.map((absence) => [absence]),
    );
  // No client knows the true moment, but every write that the export shows had begun by then.
  const earliestMs = begun
    .filter(({ writes }) => writes.some(({ key, value }) => value !== undefined && values.get(key) === value))
    .reduce((latestMs, { beganMs }) => Math.max(latestMs, beganMs), exported.beganMs);
  return judge(earliestMs, [[...entries, ...absences]]);
}

/** Returns what was known of the operation's effect at that time. */
function asOf(atMs: number, operation: SerialOperation): SerialOperation {
  const effect = { ...operation, failedKeys: undefined, previous: undefined };
  if (operation.endedMs < atMs) return effect;
  const writes = operation.writes.map((write) => ({ ...write, version: undefined }));
  return { ...effect, outcome: 'unknown', writes };
}
