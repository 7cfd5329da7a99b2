import { type Command, Option } from 'commander';

import {
  type Act,
  type ActOffline,
  type CommandContext,
  type OfflineContext,
  wholeNumber,
} from '../command.js';
import { UsageError } from '../errors.js';
import { type ExitCode, exitCodes } from '../exit-code.js';
import { formatTime } from '../terminal/format.js';
import { addExport, type BackupContext, noKeys, textOfAdded } from './add-export.js';
import { catalogOf, pointsOf, spansOf } from './catalog.js';
import { withDestination } from './destination.js';
import { Follower } from './follower.js';
import { serveMetrics } from './metrics-port.js';
import { SourceCluster } from './source-cluster.js';
import { duration } from './times.js';

interface BackupOptions {
  readonly follow?: boolean;
  readonly keep: number;
  readonly httpHost: string;
  readonly httpPort?: number;
}

const help = `
DESTINATION is a directory, or s3://BUCKET/PREFIX with the usual AWS variables.
For another store than AWS, set AWS_ENDPOINT_URL. The files hold every value in
the clear. kv import DESTINATION --at TIME restores a backup.`;

export function addBackupCommand(program: Command, act: Act, actOffline: ActOffline): void {
  const backup = program
    .command('backup')
    .description('add a checked export to DESTINATION, and delete the backups that are no longer needed')
    .argument('<DESTINATION>')
    .option('--follow', 'keep running and store all changes too, so that any time can be restored')
    .addOption(
      new Option('--keep <duration>', 'how far back times stay restorable')
        .argParser(duration)
        .default(duration('7d'), '7d'),
    )
    .option(
      '--http-port <port>',
      'with --follow, serve /metrics on this port',
      wholeNumber({ min: 1, max: 65_535 }),
    )
    .option('--http-host <host>', 'the address on which that port listens', '127.0.0.1')
    .addHelpText('after', help)
    .action(act(runBackup));
  backup
    .command('list')
    .description('show the exports, and the spans of time that can be restored; needs no cluster')
    .argument('<DESTINATION>')
    .action(actOffline(runList));
}

async function runBackup(context: CommandContext<BackupOptions>, name: string): Promise<ExitCode> {
  const { io, options, global, out, err } = context;
  if (options.httpPort !== undefined && options.follow !== true)
    throw new UsageError('--http-port needs --follow');
  const cluster = new SourceCluster(context);
  return withDestination({ name, io, creates: true }, async (destination) => {
    await cluster.check();
    const storedAtMs = pointsOf(catalogOf(await cluster.claim(destination))).at(-1)?.atMs ?? 0;
    const backup = { ...context, cluster, destination, keepMs: options.keep };
    if (options.follow === true) return follow(backup, storedAtMs);
    const added = await addExport(backup);
    if (added !== undefined) await out.line(global.json ? JSON.stringify(added) : textOfAdded(added));
    else if (global.json) await out.line(JSON.stringify({ exported: 0 }));
    else await err.line(noKeys);
    // For a new cluster it is no failure to have no keys.
    return added === undefined && storedAtMs > 0 ? exitCodes.failed : exitCodes.ok;
  });
}

async function follow(
  context: BackupContext & CommandContext<BackupOptions>,
  storedAtMs: number,
): Promise<ExitCode> {
  const { options, global, out } = context;
  const report = (message: string) => out.line(global.json ? JSON.stringify({ message }) : message);
  const follower = new Follower(context, storedAtMs, report);
  const { httpHost: host, httpPort: port } = options;
  const stopServing = port === undefined ? undefined : await serveMetrics({ host, port }, follower);
  await follower.run().finally(stopServing);
  return exitCodes.ok;
}

function runList({ io, global, out, err }: OfflineContext, name: string): Promise<ExitCode> {
  return withDestination({ name, io }, async (destination) => {
    const catalog = catalogOf(await destination.list());
    const exports = pointsOf(catalog.filter(({ kind }) => kind === 'export')).map(({ atMs, series }) => ({
      moment: formatTime(atMs),
      files: `${series.name}_*`,
    }));
    const spans = spansOf(catalog).map(({ fromMs, toMs }) => ({
      from: formatTime(fromMs),
      to: formatTime(toMs),
    }));
    const gaps = spans.slice(1).map(({ from }, index) => ({ from: spans[index]!.to, to: from }));
    const missing = catalog.flatMap((series) => series.missing ?? []);
    const line = (what: string, { from, to }: (typeof spans)[number]): string =>
      `${what.padEnd(10)} ${from} to ${to}`;
    const lines = [
      ...exports.map(({ moment, files }) => `export     ${moment} in ${files}`),
      ...spans.flatMap((span, index) => [
        line('restorable', span),
        ...(gaps[index] ? [line('gap', gaps[index])] : []),
      ]),
      ...missing.map((file) => `missing    ${file}`),
    ];
    if (global.json) await out.line(JSON.stringify({ exports, spans, gaps, missing }));
    else if (lines.length > 0) await out.line(lines.join('\n'));
    else await err.line('The destination has no backup.');
    return missing.length === 0 ? exitCodes.ok : exitCodes.failed;
  });
}
