import type { SecurityOptions } from '@kv/client';
import type { Command } from 'commander';

import { UsageError } from '../errors.js';
import type { CliIo } from '../io.js';
import { readText } from './text-files.js';

/** No flag takes the token itself: every user of a machine can list command lines. */
export function addSecurityOptions(program: Command): void {
  program
    .option('--tls', 'use TLS; each --tls-* option implies it')
    .option('--tls-ca <file>', 'the CA certificates to trust (env KV_TLS_CA)')
    .option('--tls-cert <file>', 'the certificate of this client (env KV_TLS_CERT)')
    .option('--tls-key <file>', 'the private key of that certificate (env KV_TLS_KEY)')
    .option(
      '--tls-server-name <name>',
      "the name or address to expect in the nodes' certificates (env KV_TLS_SERVER_NAME)",
    )
    .option(
      '--token-file <file>',
      'the file with the token of a user (env KV_TOKEN_FILE, or the token as KV_TOKEN)',
    );
}

type Flags = Partial<Record<'tlsCa' | 'tlsCert' | 'tlsKey' | 'tlsServerName' | 'tokenFile', string>> & {
  tls?: true;
};

export async function securityOptionsOf(command: Command, io: CliIo): Promise<SecurityOptions> {
  const flags = command.optsWithGlobals<Flags>();
  const variable = (name: string): string | undefined => io.env[name] || undefined;
  const tls = {
    caFile: flags.tlsCa ?? variable('KV_TLS_CA'),
    certFile: flags.tlsCert ?? variable('KV_TLS_CERT'),
    keyFile: flags.tlsKey ?? variable('KV_TLS_KEY'),
    serverName: flags.tlsServerName ?? variable('KV_TLS_SERVER_NAME'),
  };
  const usesTls = flags.tls ?? Object.values(tls).some((value) => value !== undefined);
  const tokenFile = flags.tokenFile ?? variable('KV_TOKEN_FILE');
  // No message names the file: somebody may have given the token in its place.
  const token =
    tokenFile === undefined ? variable('KV_TOKEN') : await readText(io, tokenFile, '--token-file');
  if (tokenFile !== undefined && token === undefined)
    throw new UsageError('--token-file: there is no such file');
  return { tls: usesTls ? tls : undefined, token };
}
