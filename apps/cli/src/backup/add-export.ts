import { kindOf } from '../records/check-records.js';
import { ExportSource } from '../records/export-source.js';
import type { CommandContext } from '../command.js';
import { type RecordLine, recordFields } from '../record-line.js';
import { formatTime } from '../terminal/format.js';
import { catalogOf, expiredSeries, pointsOf } from './catalog.js';
import type { Destination } from './destination.js';
import { fileLengthMax, readChecked } from './files.js';
import type { SourceCluster } from './source-cluster.js';

export interface BackupContext extends Pick<CommandContext<unknown>, 'client' | 'io' | 'signal' | 'err'> {
  readonly cluster: SourceCluster;
  readonly destination: Destination;
  readonly keepMs: number;
}

export interface AddedExport {
  readonly exported: number;
  readonly moment: string;
  readonly deletedFiles: number;
}

const deletesAtOnce = 16;

export const noKeys = 'The cluster has no keys, so no export was stored, and nothing was deleted.';

/** Returns whether an import would store the record. A state without such a record counts as empty. */
export function isRestorable(record: RecordLine, nowMs: number): boolean {
  return record.value !== undefined && kindOf(record, nowMs) === 'valid';
}

/**
 * Stores an export of one moment, and then deletes what the kept span does not need.
 *
 * @returns undefined if the cluster is empty. It may have lost its data, and must not push out the good backups.
 */
export async function addExport(context: BackupContext): Promise<AddedExport | undefined> {
  const { cluster, destination } = context;
  const source = new ExportSource({ prefix: undefined, isConsistent: true }, context);
  const writer = cluster.beginSeries('export');
  const store = async (): Promise<void> => {
    await cluster.check();
    const file = await writer.seal();
    await destination.write(file.name, file.bytes);
    await readChecked(destination, file).catch(async (error: unknown) => {
      await destination.delete(file.name);
      throw error;
    });
  };
  let [exported, hasKeys] = [0, false];
  for await (const entries of source.pages()) {
    for (const entry of entries) {
      if (writer.length >= fileLengthMax) await store();
      writer.add(recordFields(entry));
      exported += 1;
      hasKeys ||= isRestorable(entry, cluster.nowMs);
    }
  }
  if (!hasKeys) return undefined;
  const atMs = (source.moment as Date).getTime();
  writer.marks = { atMs, fromMs: atMs };
  await store();
  return { exported, moment: formatTime(atMs), deletedFiles: await prune(writer.name, context) };
}

export function textOfAdded({ exported, moment, deletedFiles }: AddedExport): string {
  return `stored the export of ${moment} with ${exported} keys, and deleted ${deletedFiles} old files`;
}

async function prune(
  added: string,
  { cluster, destination, keepMs, signal }: BackupContext,
): Promise<number> {
  const catalog = catalogOf(await cluster.claim(destination));
  const [own] = pointsOf(catalog.filter(({ name }) => name === added));
  if (own === undefined) throw new Error(`${destination.name} does not list all files of ${added}`);
  // The last files go first, so what a killed run leaves is a shorter series.
  const expired = expiredSeries(catalog, { nowMs: own.atMs, keepMs }).flatMap(({ names }) =>
    names.toReversed(),
  );
  for (let first = 0; first < expired.length; first += deletesAtOnce) {
    signal.throwIfAborted();
    await Promise.all(expired.slice(first, first + deletesAtOnce).map((name) => destination.delete(name)));
  }
  return expired.length;
}
