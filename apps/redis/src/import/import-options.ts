import { isIP } from 'node:net';
import { checkServerIdentity } from 'node:tls';

import { refuseSecondSelectors } from '@kv/cli-core';
import { wholeNumber } from '@kv/cli-core/whole-number';
import { KvError, resolveEndpoints } from '@kv/client';
import { Command } from 'commander';
import type { RedisOptions } from 'ioredis';

import { checkKeyPrefix } from '../options.js';
import { type ClusterFlags, clusterOptionsOf, readPem, withClusterFlags } from '../shared-flags.js';
import { readVariables } from '../variables.js';

export type ImportOptions = ReturnType<typeof importOptionsOf>;

export interface SourceAddress extends Pick<RedisOptions, 'host' | 'port' | 'tls'> {
  /** The arguments of AUTH, which are tried in this order. */
  readonly logins: readonly Login[];
}

type Login = readonly [password: string] | readonly [user: string, password: string];

type Flags = ClusterFlags &
  Partial<Record<'match' | 'keyPrefix' | `sourceTls${'Ca' | 'Cert' | 'Key' | 'ServerName'}`, string>> & {
    dryRun?: true;
    deadlineMs: number;
  };

const urlForm = 'redis://HOST:PORT or redis://:PASSWORD@HOST:PORT/DATABASE, or rediss://… for TLS';

const help = `
Pause all writers first, because changes during the copy can be missed. A key is
copied whole or not at all. Repeating an import is safe: it replaces keys of the
same name, and deletes none.

Logging in:
  Percent-encode the password in the URL, or put it into REDISCLI_AUTH. For a
  named user, write redis://USER:PASSWORD@HOST. The user needs
  ~* +@read +@connection +info +select, and preferably +config|get.

Keys that are left out, and named on standard error:
  - streams, types of modules, and hashes whose fields have their own expiry
  - keys above 1 KiB, values above 8 MiB, and databases above 15
  - keys with a prefix that the gateway reserves, unless --key-prefix is given
  - keys that the source or the cluster rejects, or that are held locks there
  Bitmaps, HyperLogLogs and geospatial indexes are copied, but the gateway lacks
  their commands.

A nearly full source:
  Replies count against maxmemory, so the import reads no more than fits. It
  stops below 384 KiB of free memory, and leaves out a key that needs more than
  is free. Then raise maxmemory, or load the RDB file into another server.

A replica as the source:
  The import stops if the link to the primary is down. A replica can take a
  minute to notice that, so first check that it has the last writes.

Exit codes: 0 complete, 1 stopped early, 2 wrong usage, 3 keys were left out, or
the source has evicted keys.`;

/** @throws CommanderError after printing help or a usage error; KvError `invalid-argument` */
export function importOptionsOf(words: readonly string[], env: NodeJS.ProcessEnv) {
  const command = withClusterFlags(programOf(), 'of a user who may read and write the keys');
  refuseSecondSelectors(command);
  command.parse(words, { from: 'user' });
  readVariables(command, env);
  const flags = command.opts<Flags>();
  const { match, keyPrefix, deadlineMs, dryRun } = flags;
  checkKeyPrefix(keyPrefix);
  const { isTls, database, userInfo, ...address } = parseUrl(command.args[0]!);
  const source: SourceAddress = {
    ...address,
    logins: loginsOf(userInfo, env['REDISCLI_AUTH'] ?? ''),
    ...tlsOf(flags, isTls, address.host),
  };
  const given = dryRun ? undefined : clusterOptionsOf(flags, env);
  // A dry run has no cluster.
  const cluster = given && resolveEndpoints(given.endpoints, given);
  return { source, database, match, keyPrefix, deadlineMs, cluster };
}

function programOf(): Command {
  return new Command('kv-redis import')
    .description('Copies the keys of a running Redis or Valkey into the cluster. It only reads the source.')
    .argument('<URL>', `${urlForm}; without a database, all are copied`)
    .option('--dry-run', 'only report whether the data fits; needs no cluster')
    .option('--match <pattern>', 'copy only the keys that match this pattern of SCAN')
    .option('--key-prefix <text>', 'the --key-prefix of the gateways that will serve the keys')
    .option(
      '--deadline-ms <ms>',
      'how long a read or a write is retried',
      wholeNumber({ min: 1, max: 86_400_000 }),
      60_000,
    )
    .option('--source-tls-ca <file>', 'the CA certificates to trust for the source')
    .option('--source-tls-cert <file>', 'the client certificate to show to the source')
    .option('--source-tls-key <file>', 'its private key')
    .option('--source-tls-server-name <name>', "the name in the source's certificate, if the URL has another")
    .addHelpText('after', help);
}

function parseUrl(text: string) {
  try {
    const { protocol, hostname, port, username, password, pathname, search, hash } = new URL(text);
    if (
      /^(redis|valkey)s?:$/.test(protocol) &&
      hostname !== '' &&
      /^\/?\d{0,9}$/.test(pathname + search + hash)
    ) {
      return {
        host: hostname.replace(/^\[(.*)\]$/, '$1'),
        port: Number(port || 6379),
        userInfo: {
          user: decodeURIComponent(username),
          // The parser does not tell an empty password from a missing colon.
          password: /\/\/[^:]*@[^@]*$/.test(text) ? undefined : decodeURIComponent(password),
        },
        database: pathname.length > 1 ? Number(pathname.slice(1)) : undefined,
        isTls: ['rediss:', 'valkeys:'].includes(protocol),
      };
    }
  } catch {
    // The parser's own error would show the password.
  }
  throw new KvError(
    'invalid-argument',
    `the source must be ${urlForm}. Percent-encode the password, or put it into REDISCLI_AUTH`,
  );
}

/** `redis-cli` takes the WORD of `redis://WORD@host` for a password. It can also be a user whose password is in the variable, or who has none. */
function loginsOf(
  { user, password }: { user: string; password: string | undefined },
  variable: string,
): Login[] {
  const secret = password || variable;
  if (user === '') return secret === '' ? [] : [[secret]];
  if (password !== undefined) return [[user, secret]];
  return secret === '' ? [[user], [user, '']] : [[user, secret], [user]];
}

function tlsOf(flags: Flags, isTls: boolean, host: string): Pick<SourceAddress, 'tls'> {
  const [ca, cert, key] = (['Ca', 'Cert', 'Key'] as const).map((part) => {
    const path = flags[`sourceTls${part}`];
    return path === undefined ? undefined : readPem(path, `--source-tls-${part.toLowerCase()}`);
  });
  if ((cert === undefined) !== (key === undefined))
    throw new KvError('invalid-argument', '--source-tls-cert and --source-tls-key need each other');
  if (!isTls) {
    if ((ca ?? cert ?? flags.sourceTlsServerName) === undefined) return {};
    throw new KvError('invalid-argument', 'the --source-tls-* options need a rediss:// URL');
  }
  const name = flags.sourceTlsServerName || host;
  return {
    tls: {
      ca,
      cert,
      key,
      // Hosted services route by the server name, which Node does not send by itself. TLS allows no address there.
      servername: isIP(name) === 0 ? name : undefined,
      checkServerIdentity: (_, certificate) => checkServerIdentity(name, certificate),
    },
  };
}
