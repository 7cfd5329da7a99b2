import {
  createToken,
  parseUsers,
  type Right,
  rights,
  type Users,
  usersFileBytesMax,
  withoutUser,
  withUser,
} from '@kv/access';
import { formatTable } from '@kv/cli-core';
import type { Command } from 'commander';

import type { ActOffline, OfflineContext } from '../command.js';
import { UsageError } from '../errors.js';
import { type ExitCode, exitCodes } from '../exit-code.js';
import { shown } from '../terminal/format.js';
import { editing, readText, writeTexts } from './text-files.js';

const help = `
FILE is replaced atomically, and keeps its mode and owner. Concurrent commands
take turns through FILE.lock. If a killed command has left that file behind,
delete it.`;

export function addUsersCommand(program: Command, act: ActOffline): void {
  const users = program
    .command('users')
    .description('edit the file that nodes take as --users')
    .addHelpText('after', help);
  const more = (prefix: string, prefixes: readonly string[] = []): string[] => [...prefixes, prefix];
  users
    .command('add <FILE> <NAME>')
    .description(
      "add a user and print its token; each permission may be repeated, and the prefix '' matches every key",
    )
    .option('--read <prefix>', 'allow get and scan on the keys with this prefix', more)
    .option('--write <prefix>', 'allow put, touch and delete on the keys with this prefix', more)
    .option('--admin <prefix>', 'allow reading, writing and explain on the keys with this prefix', more)
    .option('--replace', 'give an existing user a new token, and only these permissions')
    .action(act(add));
  users.command('remove <FILE> <NAME>').description('remove a user').action(act(remove));
  users.command('list <FILE>').description('list the users and their permissions').action(act(list));
}

type AddOptions = Partial<Record<Right, readonly string[]>> & { readonly replace?: boolean };

async function add(
  { io, options, global, out, err }: OfflineContext<AddOptions>,
  path: string,
  name: string,
): Promise<ExitCode> {
  const { read = [], write = [], admin = [], replace = false } = options;
  const { token, hash } = createToken(name, (count) => io.crypto.getRandomValues(Buffer.alloc(count)));
  await editing(io, [path], async () => {
    const file = { name: path, text: (await readText(io, path)) ?? '' };
    const isBlank = file.text.replaceAll(/^\s*#.*/gm, '').trim() === '';
    if (!isBlank && parseUsers(file).has(name) && !replace) {
      throw new UsageError(`${path} has a user ${name} already; --replace gives it a new token`);
    }
    const text = withUser(file, { name, hash, read, write, admin });
    const excess = excessOf(text);
    if (excess !== undefined)
      throw new UsageError(
        `${path} was not changed, because it would have ${excess}: remove users or prefixes first`,
      );
    await writeTexts(io, [{ path, text, isSecret: true }]);
  });
  try {
    await out.line(global.json ? JSON.stringify({ name, token }) : token);
    await out.flushed();
  } catch (cause) {
    // Elsewhere a reader that goes away is no failure, but this is the only copy of the token.
    throw new Error(`${name} was added, but its token could not be printed; --replace gives it a new one`, {
      cause,
    });
  }
  if ([...read, ...write, ...admin].some((prefix) => prefix.endsWith('*'))) {
    await err.line("A * is part of its prefix, and no wildcard. The prefix '' is every key.");
  }
  await err.line(`The token is shown only this once. Copy ${path} to every node.`);
  return exitCodes.ok;
}

async function remove(context: OfflineContext, path: string, name: string): Promise<ExitCode> {
  const { io, err } = context;
  // This comes first, because no lock can be taken in a directory that does not exist.
  await existing(context, path);
  const written = await editing(io, [path], async () => {
    const { text, users } = await existing(context, path);
    if (!users.has(name)) return undefined;
    const rest = withoutUser({ name: path, text }, name);
    await writeTexts(io, [{ path, text: rest, isSecret: true }]);
    return rest;
  });
  if (written === undefined) {
    await err.line(`${path} has no user ${JSON.stringify(name)}`);
    return exitCodes.notFound;
  }
  const excess = excessOf(written);
  if (excess !== undefined) {
    await err.line(
      `${name} was removed, but ${path} still has ${excess}. Until you remove more, running nodes keep their old users, so ${name} keeps its access, and stopped nodes do not start.`,
    );
  }
  return exitCodes.ok;
}

/**
 * Describes the size of a users file that is too large for the nodes, and returns undefined for any other.
 */
function excessOf(text: string): string | undefined {
  const bytes = Buffer.byteLength(text);
  if (bytes <= usersFileBytesMax) return undefined;
  return `${bytes} bytes, and nodes refuse a users file of more than ${usersFileBytesMax} bytes`;
}

async function list(context: OfflineContext, path: string): Promise<ExitCode> {
  const users = [...(await existing(context, path)).users.values()];
  const rows = users.map((user) => [
    user.name,
    ...rights.map(
      (right) => user[right].map((prefix) => `"${shown(prefix).replaceAll('"', '\\"')}"`).join(' ') || '-',
    ),
  ]);
  await context.out.line(
    context.global.json
      ? JSON.stringify(users, ['name', ...rights])
      : formatTable(['NAME', 'READ', 'WRITE', 'ADMIN'], rows),
  );
  return exitCodes.ok;
}

async function existing({ io }: OfflineContext, path: string): Promise<{ text: string; users: Users }> {
  const text = await readText(io, path);
  if (text === undefined) throw new UsageError(`there is no file ${path}`);
  return { text, users: parseUsers({ name: path, text }) };
}
