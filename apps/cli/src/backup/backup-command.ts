import { clientVariables, variableMistakes } from '@kv/arguments';
import { wholeNumber } from '@kv/cli-core/whole-number';
import type { Command } from 'commander';

import type { Act, ActOffline, CommandContext } from '../command.js';
import { UsageError } from '../errors.js';
import { type ExitCode, exitCodes } from '../exit-code.js';
import { formatTime } from '../terminal/format.js';
import { addExport, type BackupContext, noKeys, textOfAdded } from './add-export.js';
import { catalogOf, newestPoint } from './catalog.js';
import type { Destination } from './destination.js';
import { isTimely, type Mark } from './files.js';
import { Follower } from './follower.js';
import { keepMsOf, KeptSpan, textOfKeep } from './kept-span.js';
import { runList, runVerify } from './list-command.js';
import { serveMetrics } from './metrics-port.js';
import { withDestination } from './open-destination.js';
import { prune } from './retention.js';
import { SourceCluster } from './source-cluster.js';

interface BackupOptions {
  readonly follow?: boolean;
  readonly pause?: boolean;
  readonly keep?: number;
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
    .option('--follow', 'keep running and store the changes too, so that any time can be restored')
    .option(
      '--no-pause',
      'with --follow, never pause the cluster for a state with whole transactions; for distant regions',
    )
    .option(
      '--keep <duration>',
      'how far back times stay restorable, such as 30d or forever (default: what DESTINATION has kept so far, at first 7d)',
      keepMsOf,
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
  backup
    .command('verify')
    .description('read every file, and name the damaged ones and the times that they cost; needs no cluster')
    .argument('<DESTINATION>')
    .action(actOffline(runVerify));
}

function runBackup(context: CommandContext<BackupOptions>, name: string): Promise<ExitCode> {
  const { io, options } = context;
  if (options.httpPort !== undefined && options.follow !== true)
    throw new UsageError('--http-port needs --follow');
  const [mistake] = variableMistakes(io.env, [...clientVariables, 'KV_S3_ADDRESSING_STYLE']);
  if (options.follow === true && mistake !== undefined) throw new UsageError(mistake.problem);
  if (options.pause === false && options.follow !== true) throw new UsageError('--no-pause needs --follow');
  // A follower has to learn of each outage, in which the store may have lost files of its base.
  const repeatsUploads = options.follow !== true;
  return withDestination({ name, io, creates: true, repeatsUploads }, (destination) =>
    backUp(context, destination),
  );
}

export async function backUp(
  context: CommandContext<BackupOptions>,
  destination: Destination,
): Promise<ExitCode> {
  const { io, options, global, out, err } = context;
  const cluster = new SourceCluster(context);
  await cluster.check();
  const listing = await cluster.claim(destination);
  const newest = newestPoint(catalogOf(listing), isTimely);
  const keptSpan = new KeptSpan({ cluster, destination, io }, options.keep);
  const keeps = textOfKeep((await keptSpan.begin(listing)).keepMs);
  const backup = { ...context, cluster, destination, keptSpan };
  const heading = `backs up to ${destination.name}, and keeps the backups ${keeps}`;
  if (options.follow === true) return follow(backup, heading, newest);
  if (!global.json) await out.line(heading);
  const added = await addExport(backup);
  const facts = { exported: added?.exported ?? 0, destination: destination.name, keeps };
  if (added === undefined) {
    await (global.json ? out.line(JSON.stringify(facts)) : err.line(noKeys));
    // For a new cluster it is no failure to have no keys.
    return newest === undefined ? exitCodes.ok : exitCodes.failed;
  }
  const { deletedFiles, deleted, warnings } = await prune(added, backup);
  if (global.json) {
    await out.line(
      JSON.stringify({ ...facts, moment: formatTime(added.atMs), deletedFiles, deleted, warnings }),
    );
  } else {
    for (const files of deleted) await out.line(`deleted ${files}`);
    await out.line(textOfAdded(added, deletedFiles));
    for (const warning of warnings) await err.line(`warning: ${warning}`);
  }
  return exitCodes.ok;
}

async function follow(
  context: BackupContext & CommandContext<BackupOptions>,
  heading: string,
  newest: Mark | undefined,
): Promise<ExitCode> {
  const { options, global, out } = context;
  const report = (message: string) => out.line(global.json ? JSON.stringify({ message }) : message);
  await report(heading);
  const follower = new Follower({ ...context, mayPause: options.pause !== false }, newest, report);
  const { httpHost: host, httpPort: port } = options;
  const stopServing = port === undefined ? undefined : await serveMetrics({ host, port }, follower);
  await follower.run().finally(stopServing);
  return exitCodes.ok;
}
