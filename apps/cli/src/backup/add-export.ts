import type { CommandContext } from '../command.js';
import { recordFields } from '../record-line.js';
import { kindOf } from '../records/check-records.js';
import { ExportSource } from '../records/export-source.js';
import { formatTime } from '../terminal/format.js';
import { catalogOf, pointOfExport } from './catalog.js';
import { storeChecked } from './checked-files.js';
import type { Destination } from './destination.js';
import { fileLengthMax } from './files.js';
import type { KeptSpan } from './kept-span.js';
import type { SourceCluster } from './source-cluster.js';

export interface BackupContext extends Pick<CommandContext<unknown>, 'client' | 'io' | 'signal' | 'err'> {
  readonly cluster: SourceCluster;
  readonly destination: Destination;
  readonly keptSpan: KeptSpan;
}

export interface AddedExport {
  readonly name: string;
  readonly exported: number;
  /** The export's moment by the nodes' wall clocks. */
  readonly atMs: number;
}

export const noKeys = 'The cluster has no keys, so no export was stored, and nothing was deleted.';

/**
 * Stores an export of one moment.
 *
 * @returns undefined if the cluster is empty. It may have lost its data, and must not push out the good backups.
 */
export async function addExport(context: BackupContext): Promise<AddedExport | undefined> {
  const { cluster, destination } = context;
  const source = new ExportSource({ prefix: undefined, isConsistent: true }, context);
  const writer = cluster.beginSeries('export');
  let exported = 0;
  let keys = 0;
  let moment;
  for await (const entries of source.pages()) {
    moment ??= await readMoment(source.moment as Date, cluster);
    for (const entry of entries) {
      if (writer.length >= fileLengthMax) {
        await cluster.check();
        await storeChecked(destination, await writer.seal(moment.label));
      }
      writer.add(recordFields(entry));
      exported += 1;
      if (kindOf(entry, moment.atMs) === 'valid') keys += 1;
    }
  }
  if (moment === undefined || keys === 0) return undefined;
  const { atMs, label } = moment;
  writer.marks = { atMs, fromMs: atMs };
  await cluster.check();
  await cluster.recordRecovery(destination);
  await storeChecked(destination, await writer.seal(label));
  await confirmExport(destination, writer.name);
  // The export is complete without this label, so a failure is not worth another one.
  await destination.write(writer.nameOf({ ...label, keys }), Buffer.alloc(0)).catch(() => undefined);
  return { name: writer.name, exported, atMs };
}

/** Throws unless all files of the export still exist. The destination may have lost some in an outage that a repeated request has hidden. */
export async function confirmExport(destination: Destination, name: string): Promise<void> {
  pointOfExport(catalogOf(await destination.list(name)), name);
}

export function textOfAdded({ exported, atMs }: AddedExport, deletedFiles: number): string {
  return `stored the export of ${formatTime(atMs)} with ${exported} keys, and deleted ${deletedFiles} old files`;
}

/** The clocks are read right after the moment, because they may be set while the export runs. */
async function readMoment(moment: Date, cluster: SourceCluster) {
  await cluster.check();
  return { atMs: cluster.wallMsOf(moment.getTime()), label: cluster.label };
}
