import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { join } from 'node:path';

import { formatTable } from '@kv/cli-core';
import { wholeNumber } from '@kv/cli-core/whole-number';
import { type Command, InvalidArgumentError } from 'commander';

import type { ActOffline, OfflineContext } from '../command.js';
import { UsageError } from '../errors.js';
import { type ExitCode, exitCodes } from '../exit-code.js';
import { formatTime } from '../terminal/format.js';
import type { CliIo } from '../io.js';
import { editing, readText, writeTexts } from './text-files.js';
import { type CertifiedKey, checkedAuthority, dayMs, hostsOf, isOwnGateway } from './renewal.js';

const help = `
Hosts are names, wildcards such as *.kv.example, or IP addresses. Give node.crt
only to nodes, because it grants every permission.

--renew keeps the hosts unless you give new ones. Its certificates expire no
later than their CA. It adds a missing gateway.crt only with --gateway-hosts.`;

export function addCertsCommand(program: Command, act: ActOffline): void {
  program
    .command('certs')
    .description('make TLS certificates')
    .command('create <DIR>')
    .description(
      'make a certificate authority (CA), certificates for nodes, clients and gateways, and a cluster secret',
    )
    .option('--hosts <list>', 'the host names and addresses of the nodes, in addition to loopback', hostList)
    .option('--gateway-hosts <list>', 'the same for Redis gateways', hostList)
    .option(
      '--days <n>',
      'how many days the certificates are valid',
      wholeNumber({ min: 1, max: 3_650 }),
      365,
    )
    .option('--renew', 'replace the certificates in DIR, and keep its CA and secret')
    .addHelpText('after', help)
    .action(act(create));
}

const purposes = {
  'ca.crt': '--tls-ca of nodes and clients',
  'ca.key': 'only --renew needs it: keep it off the nodes',
  'cluster.secret': '--cluster-secret of nodes that have no node.crt',
  'node.crt': '--tls-cert of nodes; grants every permission',
  'node.key': '--tls-key of nodes',
  'client.crt': '--tls-cert of clients',
  'client.key': '--tls-key of clients',
  'gateway.crt': '--listen-tls-cert of kv-redis; valid only for a server',
  'gateway.key': '--listen-tls-key of kv-redis',
};
type FileName = keyof typeof purposes;

interface CreateOptions {
  readonly hosts?: readonly string[];
  readonly gatewayHosts?: readonly string[];
  readonly days: number;
  readonly renew?: boolean;
}

async function create(context: OfflineContext<CreateOptions>, directory: string): Promise<ExitCode> {
  const { io, options, global, out } = context;
  const kept = options.renew === true ? await keptFiles(context, directory) : [];
  const files = (Object.keys(purposes) as FileName[])
    .filter((name) => !kept.includes(name))
    .map((name) => ({ name, path: join(directory, name), purpose: purposes[name] }));
  // This comes first, because no lock can be taken in a directory that does not exist.
  if (options.renew === true) await oldText(io, directory, 'ca.crt');
  else await io.makeDirectory(directory);
  const paths = files.map(({ path }) => path);
  await editing(io, paths, async () => {
    const texts = await newTexts(context, { directory, kept });
    await writeTexts(
      io,
      files.map(({ name, path }) => ({ path, text: texts[name], isSecret: !name.endsWith('.crt') })),
    );
  });
  const rows = files.map(({ path, purpose }) => [path, purpose]);
  await out.line(
    global.json ? JSON.stringify(files, ['path', 'purpose']) : formatTable(['FILE', 'FOR'], rows),
  );
  return exitCodes.ok;
}

/** A renewal keeps the authority and the secret. It also leaves a gateway's certificate alone that this command has not made. */
async function keptFiles(
  { io, options }: OfflineContext<CreateOptions>,
  directory: string,
): Promise<readonly FileName[]> {
  const isRenewed =
    options.gatewayHosts !== undefined || isOwnGateway(await readText(io, join(directory, 'gateway.crt')));
  return [
    'ca.crt',
    'ca.key',
    'cluster.secret',
    ...(isRenewed ? [] : (['gateway.crt', 'gateway.key'] as const)),
  ];
}

async function newTexts(
  { io, options, err }: OfflineContext<CreateOptions>,
  { directory, kept }: { readonly directory: string; readonly kept: readonly FileName[] },
): Promise<Readonly<Record<FileName, string>>> {
  const { renew = false } = options;
  const old = (name: FileName): Promise<string> => oldText(io, directory, name);
  for (const name of renew ? [] : Object.keys(purposes)) {
    if ((await readText(io, join(directory, name))) === undefined) continue;
    throw new UsageError(`${directory} has a ${name} already; choose another directory, or add --renew`);
  }
  // The module is imported only here, or every other command would wait for its library to load.
  const { createAuthority, issue } = await import('./certificates.js');
  const authority = renew
    ? checkedAuthority({ cert: await old('ca.crt'), key: await old('ca.key') }, io.nowMs())
    : await createAuthority(io);
  const hostsFor = async (name: FileName, flag: string, given: readonly string[] | undefined) =>
    renew && given === undefined && !kept.includes(name)
      ? hostsOf(await old(name), { name, flag })
      : [...new Set(['localhost', '127.0.0.1', '::1', ...(given ?? [])])];
  const hosts = await hostsFor('node.crt', '--hosts', options.hosts);
  const gatewayHosts = await hostsFor('gateway.crt', '--gateway-hosts', options.gatewayHosts);
  const { days } = options;
  const endMs = Date.parse(new X509Certificate(authority.cert).validTo);
  if (renew && endMs < io.nowMs() + days * dayMs)
    await err.line(
      `The certificates are valid only until ${formatTime(endMs)}, when their authority expires.`,
    );
  const node = await issue(authority, { use: 'node', hosts, days }, io);
  const client = await issue(authority, { use: 'client', hosts: [], days }, io);
  const gateway = await issue(authority, { use: 'gateway', hosts: gatewayHosts, days }, io);
  refuseTooLarge('--hosts', [node, authority]);
  refuseTooLarge('--gateway-hosts', [gateway, authority]);
  const secret = `${io.crypto.getRandomValues(Buffer.alloc(32)).toString('base64url')}\n`;
  return {
    'ca.crt': authority.cert,
    'ca.key': authority.key,
    'cluster.secret': secret,
    'node.crt': node.cert,
    'node.key': node.key,
    'client.crt': client.cert,
    'client.key': client.key,
    'gateway.crt': gateway.cert,
    'gateway.key': gateway.key,
  };
}

/**
 * OpenSSL refuses a handshake message with more than 100 KiB of certificates, and that message needs a few
 * bytes itself.
 */
const chainBytesMax = 100 * 1024 - 16;

function refuseTooLarge(flag: string, chain: readonly CertifiedKey[]): void {
  const bytes = chain.reduce((sum, { cert }) => sum + new X509Certificate(cert).raw.length, 0);
  if (bytes <= chainBytesMax) return;
  throw new UsageError(
    `${flag}: the certificate and its CA would have ${bytes} bytes, and TLS clients refuse more than ${chainBytesMax}; name fewer hosts, or use a wildcard such as *.kv.example`,
  );
}

async function oldText(io: CliIo, directory: string, name: FileName): Promise<string> {
  const text = await readText(io, join(directory, name));
  if (text === undefined) throw new UsageError(`--renew: ${directory} has no ${name}`);
  return text;
}

function hostList(text: string, earlier: readonly string[] = []): readonly string[] {
  const hosts = text
    .split(/[\s,;]+/)
    .filter((host) => host !== '')
    .map((host) => host.replace(/^\[(.*)\]$|\.$/, '$1'));
  const wrong = hosts.find((host) => isIP(host) === 0 && !isHostName(host));
  if (wrong === undefined) return [...earlier, ...hosts];
  throw new InvalidArgumentError(
    `A host name or an IP address without a port is needed, not ${JSON.stringify(wrong)}.`,
  );
}

/** Numbers with dots, such as 10.1.2.300, are a mistyped address. As a name in a certificate they would match no node. */
function isHostName(host: string): boolean {
  return /^(\*\.)?[\w-]+(\.[\w-]+)*$/.test(host) && !/^(\*|\d+)(\.\d+)+$/.test(host);
}
