import { clientVariables, hasFlagOf, variableMistakes } from '@kv/arguments';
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
The files are not encrypted. kv import DESTINATION --at TIME restores a backup.

With --follow:
  The backup stores all keys as a base, and then the changes of each second.
  It begins a new base and adds an export daily. Once the changes outgrow the
  base, it does so after an hour or at 1 GiB of changes. After Ctrl-C or SIGTERM
  it stores its last changes. It ends if its user loses the permission read, or
  if another cluster answers. A large value that keeps changing is stored whole
  each second.

Retention:
  --keep is a minimum, and 6m means six minutes. With --keep 30d, nightly runs
  keep 31 days, weekday runs 45, and weekend runs 111. A cluster without keys
  gets no export, and nothing is deleted. A clock that jumps repeatedly can
  delete files early, so prefer a machine apart from the nodes.

  A full destination deletes nothing by itself. Enlarge it, or delete all files
  of the oldest exports and bases that kv backup list shows. Never delete single
  files. If you delete a later export, also delete its label- files.

Buckets:
  For another store than AWS, set AWS_ENDPOINT_URL, and if necessary
  KV_S3_ADDRESSING_STYLE=virtual and NODE_EXTRA_CA_CERTS. HTTPS_PROXY is not
  used. In a month, --follow makes about 260,000 uploads, as many reads and
  deletes, and 25,000 list requests. Changes beyond 400 kB a second add more.

  With --keep forever, a lifecycle rule may delete files that are two days older
  than the period you need. It must expire noncurrent versions too. list and
  verify then report the oldest base as missing, so check damaged, unreadable
  and spans in their --json output instead of the exit code.`;

export function addBackupCommand(program: Command, act: Act, actOffline: ActOffline): void {
  const backup = program
    .command('backup')
    .description('store a verified snapshot in DESTINATION, and delete expired backups')
    .argument('<DESTINATION>')
    .option('--follow', 'keep running and store the changes too, so that any time can be restored')
    .option(
      '--no-pause',
      'with --follow, never pause the cluster to get whole transactions; use it across distant regions',
    )
    .option(
      '--keep <duration>',
      'the retention period, such as 30d or forever (default: the last setting of DESTINATION, or 7d)',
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
    .description('show the exports, the spans of time that can be restored, and recoveries; needs no cluster')
    .argument('<DESTINATION>')
    .action(actOffline(runList));
  backup
    .command('verify')
    .description('read every file, and report damaged files and the times that are lost; needs no cluster')
    .argument('<DESTINATION>')
    .action(actOffline(runVerify));
}

function runBackup(context: CommandContext<BackupOptions>, name: string): Promise<ExitCode> {
  const { io, options, argv } = context;
  if (options.httpPort !== undefined && options.follow !== true)
    throw new UsageError('--http-port needs --follow');
  const variables = [...clientVariables, 'KV_S3_ADDRESSING_STYLE'];
  const [mistake] = variableMistakes(io.env, variables, (variable) => hasFlagOf(argv, variable));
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
