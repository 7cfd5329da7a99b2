/** What the command lines of the gateway and of `kv-redis import` have in common. */
import { readFileSync } from 'node:fs';

import { decoderFor, savedText } from '@kv/arguments';
import { KvError, type SecurityOptions, withoutSecrets } from '@kv/client';
import type { Command } from 'commander';

import { VariableOption } from './variables.js';

export type ClusterFlags = Partial<
  Record<'tlsCa' | 'tlsCert' | 'tlsKey' | 'tlsServerName' | 'tokenFile', string>
> & { tls?: true; endpoints: string };

const localEndpoints = '127.0.0.1:50051,127.0.0.1:50052,127.0.0.1:50053';

/**
 * Adds the flags for the connection to the cluster. They and their environment variables are the same as in `kv`. No flag is meant for the
 * token itself, because every user of a machine can list command lines.
 */
export function withClusterFlags(command: Command, tokenUse: string): Command {
  return command
    .optionsGroup('For the cluster:')
    .addOption(
      new VariableOption(
        '--endpoints <list>',
        'host:port of some nodes, with commas, or a kv:// or kvs:// URL',
      ).default(localEndpoints, 'those of kv-cluster'),
    )
    .option('--tls', 'use TLS; each --tls-* option implies it')
    .addOption(new VariableOption('--tls-ca <file>', 'the CA certificates to trust for the nodes'))
    .addOption(new VariableOption('--tls-cert <file>', 'the client certificate to show to the nodes'))
    .addOption(new VariableOption('--tls-key <file>', 'its private key'))
    .addOption(new VariableOption('--tls-server-name <name>', "the name in the nodes' certificates"))
    .addOption(
      new VariableOption('--token-file <file>', `the token ${tokenUse}; KV_TOKEN takes the token itself`),
    )
    .configureOutput({
      // The value of an unknown option, as in `--password=…`, may be a secret.
      outputError: (text, write) =>
        write(withoutSecrets(text.replace(/(unknown option '--[^=']*)=.*'/s, "$1'"))),
    })
    .exitOverride();
}

export function clusterOptionsOf(
  flags: ClusterFlags,
  env: NodeJS.ProcessEnv,
): SecurityOptions & { readonly endpoints: string } {
  // An empty flag or variable counts as one that is not given.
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
    tls: (flags.tls ?? Object.values(tls).some((value) => value !== undefined)) ? tls : undefined,
    token: tokenFile === undefined ? given(env['KV_TOKEN']) : readText(tokenFile, '--token-file'),
  };
}

export function readText(path: string, flag: string): string {
  return savedText(readBytes(path, flag), `the file of ${flag}`);
}

/** PEM is ASCII, but OpenSSL writes a certificate's friendly name before it in Latin-1. So invalid bytes are no error here. */
export function readPem(path: string, flag: string): string {
  const bytes = readBytes(path, flag);
  return decoderFor(bytes, { fatal: false }).decode(bytes);
}

/** Errors do not show the path, because somebody may have passed the secret itself by mistake. */
function readBytes(path: string, flag: string): Buffer {
  try {
    return readFileSync(path);
  } catch (cause) {
    const { code = 'unknown' } = cause as NodeJS.ErrnoException;
    throw new KvError('invalid-argument', `the file of ${flag} cannot be read (${code})`);
  }
}
