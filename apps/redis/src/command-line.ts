import { readFileSync } from 'node:fs';

import { KvError } from '@kv/client';
import { Command, InvalidArgumentError, Option } from 'commander';

import { connectionsMaxDefault } from './limits.js';
import type { GatewayOptions, ListenTls } from './options.js';
import { version } from './version.js';

type Texts =
  | 'tlsCa'
  | 'tlsCert'
  | 'tlsKey'
  | 'tlsServerName'
  | 'tokenFile'
  | 'keyPrefix'
  | `listenTls${'Cert' | 'Key' | 'Ca'}`;

type Flags = Partial<Record<Texts, string> & Record<'tls' | 'allowNonAtomic' | 'shareCredentials', true>> & {
  endpoints: string;
  host: string;
  port: number;
  maxConnections: number;
};

/**
 * Parses the command line. The flags for the connection to the cluster, and their environment variables, are the same as in `kv`. No flag
 * takes the token itself, because every user of a machine can list command lines.
 *
 * @throws CommanderError after printing help or a usage error; KvError `invalid-argument` for an unreadable file or incomplete TLS flags
 */
export function optionsOf(words: readonly string[], env: NodeJS.ProcessEnv): GatewayOptions {
  const flags = programOf().parse(words, { from: 'user' }).opts<Flags>();
  // An empty variable counts as one that is not set.
  const given = (text: string | undefined): string | undefined => text || undefined;
  const tls = {
    caFile: given(flags.tlsCa),
    certFile: given(flags.tlsCert),
    keyFile: given(flags.tlsKey),
    serverName: given(flags.tlsServerName),
  };
  const tokenFile = given(flags.tokenFile);
  return {
    endpoints: given(flags.endpoints) ?? localEndpoints,
    host: flags.host,
    port: flags.port,
    tls: (flags.tls ?? Object.values(tls).some((value) => value !== undefined)) ? tls : undefined,
    token: tokenFile === undefined ? given(env['KV_TOKEN']) : readText(tokenFile, '--token-file'),
    listenTls: listenTlsOf(flags),
    keyPrefix: flags.keyPrefix,
    allowNonAtomic: flags.allowNonAtomic,
    shareCredentials: flags.shareCredentials,
    connectionsMax: flags.maxConnections,
  };
}

const localEndpoints = '127.0.0.1:50051,127.0.0.1:50052,127.0.0.1:50053';

function programOf(): Command {
  const option = (flags: string, text: string, variable: string): Option =>
    new Option(flags, text).env(variable);
  return new Command('kv-redis')
    .description(
      'Lets Redis clients use a kv cluster. The gateway stores nothing, so you can run any number of them.',
    )
    .version(version)
    .optionsGroup('Towards Redis clients:')
    .option('--host <address>', 'the address to listen on', '127.0.0.1')
    .option('--port <port>', 'the port to listen on; 0 takes a free one', wholeNumber, 6379)
    .option(
      '--max-connections <count>',
      'how many clients may be connected',
      wholeNumber,
      connectionsMaxDefault,
    )
    .option(
      '--key-prefix <text>',
      "store each database under a prefix, as in redis:0: and redis:1: for 'redis:'",
    )
    .option(
      '--allow-non-atomic',
      "store MSET, MULTI and scripts in parts if one commit cannot; permit FLUSHDB of the cluster's keys",
    )
    .option('--listen-tls-cert <file>', 'serve TLS with this certificate')
    .option('--listen-tls-key <file>', 'its private key')
    .option('--listen-tls-ca <file>', 'demand a client certificate that this authority has signed')
    .option(
      '--share-credentials',
      "let any client use the gateway's token or certificate, also beyond loopback",
    )
    .optionsGroup('Towards the cluster:')
    .addOption(
      option('--endpoints <list>', 'host:port of some nodes, with commas', 'KV_ENDPOINTS').default(
        localEndpoints,
        'those of kv-cluster',
      ),
    )
    .option('--tls', 'use TLS; each --tls-* option implies it')
    .addOption(option('--tls-ca <file>', 'authorities that sign for the nodes', 'KV_TLS_CA'))
    .addOption(option('--tls-cert <file>', "the gateway's client certificate", 'KV_TLS_CERT'))
    .addOption(option('--tls-key <file>', 'its private key', 'KV_TLS_KEY'))
    .addOption(
      option('--tls-server-name <name>', "the name in the nodes' certificates", 'KV_TLS_SERVER_NAME'),
    )
    .addOption(
      option(
        '--token-file <file>',
        'the token for clients that send no AUTH; KV_TOKEN takes the token itself',
        'KV_TOKEN_FILE',
      ),
    )
    .exitOverride();
}

function listenTlsOf({ listenTlsCert, listenTlsKey, listenTlsCa }: Flags): ListenTls | undefined {
  if ((listenTlsCert ?? listenTlsKey ?? listenTlsCa) === undefined) return undefined;
  if (listenTlsCert === undefined || listenTlsKey === undefined) {
    throw new KvError(
      'invalid-argument',
      'TLS towards Redis clients needs both --listen-tls-cert and --listen-tls-key',
    );
  }
  return {
    cert: readText(listenTlsCert, '--listen-tls-cert'),
    key: readText(listenTlsKey, '--listen-tls-key'),
    ca: listenTlsCa === undefined ? undefined : readText(listenTlsCa, '--listen-tls-ca'),
  };
}

/**
 * Reads a file in UTF-8, or in UTF-16 as Windows writes it. Errors do not show the path, because somebody may have passed the secret itself
 * by mistake.
 */
function readText(path: string, flag: string): string {
  try {
    const bytes = readFileSync(path);
    const encoding = { fffe: 'utf-16le', feff: 'utf-16be' }[bytes.toString('hex', 0, 2)] ?? 'utf-8';
    return new TextDecoder(encoding).decode(bytes);
  } catch (cause) {
    const { code = 'unknown' } = cause as NodeJS.ErrnoException;
    throw new KvError('invalid-argument', `the file of ${flag} cannot be read (${code})`);
  }
}

function wholeNumber(text: string): number {
  if (!/^\d{1,9}$/.test(text)) throw new InvalidArgumentError('It must be a whole number.');
  return Number(text);
}
