/** `kv usage` and `kv top`, which show who uses the cluster. */
import { formatTable } from '@kv/cli-core';
import { wholeNumber } from '@kv/cli-core/whole-number';
import type { ClusterTraffic, ClusterUsage } from '@kv/client';
import { KvError } from '@kv/errors';
import type { Command } from 'commander';

import { base64Of, bytesOfArgument, printable, textOf } from '../bytes.js';
import type { Act } from '../command.js';
import { exitCodes } from '../exit-code.js';
import { checkWildcard, type PrefixOptions } from '../records/prefix.js';
import { formatBytes, formatShare, shown } from '../terminal/format.js';

const usageHelp = `
Prefixes are estimated from a sample. Each is followed by the prefixes within it
that take at least 5 % of the total, so the rows do not add up. A prefix below
about 2 % may be left out. Use --prefix to break down one prefix.

One node collects the figures from the others within 40 seconds, regardless of
--timeout-ms. A node that does not answer is named, and the exit code is still
0. With --json, the fields are those of usage.proto in camel case.`;

export function addUsageCommand(program: Command, act: Act): void {
  withPrefix(program.command('usage'))
    .description('show the prefixes and keys that take the most memory, and how full each quota is')
    .addHelpText('after', usageHelp)
    .action(
      act<PrefixOptions>(async (context) => {
        await checkWildcard(context);
        const { client, out, options, global, signal } = context;
        if (client.usage === undefined) throw new KvError('unimplemented', 'the client has no usage');
        const usage = await client.usage({ prefix: prefixOf(options), signal });
        await out.line(global.json ? jsonOf(usage) : formatUsage(usage));
        return exitCodes.ok;
      }),
    );
}

export function addTopCommand(program: Command, act: Act): void {
  withPrefix(program.command('top'))
    .description('watch the cluster for a moment, and show the busiest prefixes, keys and users')
    .option('--seconds <count>', 'how long to watch', wholeNumber({ min: 1, max: 10 }), 2)
    .option('--watch', 'repeat until Ctrl-C')
    .action(
      act<PrefixOptions & { seconds: number; watch?: boolean }>(async (context) => {
        await checkWildcard(context);
        const { client, out, options, global, signal } = context;
        if (client.top === undefined) throw new KvError('unimplemented', 'the client has no top');
        const request = { prefix: prefixOf(options), durationMs: options.seconds * 1_000, signal };
        const isRepeated = options.watch === true;
        try {
          do {
            const traffic = await client.top(request);
            if (isRepeated && !global.json) await out.erase('screen');
            await out.line(global.json ? jsonOf(traffic) : formatTraffic(traffic));
          } while (isRepeated);
        } catch (error) {
          if (!isRepeated || !signal.aborted) throw error;
        }
        return exitCodes.ok;
      }),
    );
}

function withPrefix(command: Command): Command {
  return command
    .option('--prefix <prefix>', 'only the keys that begin with this; by default all that you may read')
    .option('--base64', 'the prefix is given as base64');
}

function prefixOf({ prefix = '', base64 = false }: PrefixOptions): Uint8Array {
  return bytesOfArgument(prefix, { name: '--prefix', base64 });
}

/**
 * The bound of all levels is left out if the first level's says as much, or if it exceeds every listed
 * prefix.
 */
function sentencesOfUnlisted(usage: ClusterUsage): string {
  const { prefixes, firstLevelUnlistedBytesMax: firstLevel, unlistedBytesMax: anyLevel } = usage;
  const lines: string[] = [];
  const add = (which: string, bytesMax: number) =>
    lines.push(`Each other prefix${which} takes at most about ${formatBytes(bytesMax)}.`);
  if (firstLevel !== undefined) add(' of the first level', firstLevel);
  const saysMore = (bytesMax: number): boolean =>
    firstLevel === undefined || (bytesMax > firstLevel && prefixes.some(({ bytes }) => bytes > bytesMax));
  if (anyLevel !== undefined && saysMore(anyLevel)) add(', even within a listed one,', anyLevel);
  return lines.join('\n');
}

function formatUsage(usage: ClusterUsage): string {
  const { total, prefixes, keys, quotas, sampledKeys, missingMembers } = usage;
  return sections(
    table(
      ['PREFIX', 'KEYS', 'MEMORY', 'SHARE', 'NO EXPIRY'],
      [total!, ...prefixes].map((row) => [
        nameOf(row),
        row.keys,
        formatBytes(row.bytes),
        formatShare(row.bytes, total!.bytes),
        formatShare(row.bytesWithoutExpiry, row.bytes),
      ]),
    ),
    sentencesOfUnlisted(usage),
    table(
      ['KEY', 'MEMORY', 'EXPIRES'],
      keys.map((row) => [nameOf(row), formatBytes(row.bytes), row.bytesWithoutExpiry === 0 ? 'yes' : 'no']),
    ),
    table(
      ['QUOTA', 'USED', 'LIMIT', 'FULL', 'FULLEST ON'],
      quotas.map(({ member, quota }) => {
        const { prefix, usedBytes, bytesMax } = quota!;
        return [
          shown(prefix),
          formatBytes(usedBytes),
          formatBytes(bytesMax),
          formatShare(usedBytes, bytesMax),
          shown(member),
        ];
      }),
    ),
    'Each key counts once, without its copies.' +
      (sampledKeys === undefined ? '' : ` Prefixes are estimated from a sample of ${sampledKeys} keys.`),
    missingRemark(missingMembers, 'Keys that no other node holds are left out.'),
  );
}

function formatTraffic({
  total,
  prefixes,
  keys,
  users,
  sampledOperations,
  missingMembers,
}: ClusterTraffic): string {
  const rowOf = (row: ClusterTraffic['keys'][number]) => [
    nameOf(row),
    Math.round(row.readsPerSecond),
    Math.round(row.writesPerSecond),
  ];
  return sections(
    table(['PREFIX', 'READS/S', 'WRITES/S'], [total!, ...prefixes].map(rowOf)),
    table(['KEY', 'READS/S', 'WRITES/S'], keys.map(rowOf)),
    table(
      ['USER', 'OPERATIONS/S', 'REFUSED/S'],
      users.map((user) => [
        shown(user.name),
        Math.round(user.operationsPerSecond),
        Math.round(user.refusalsPerSecond),
      ]),
    ),
    sampledOperations === undefined
      ? ''
      : `Prefixes and keys are estimated from a sample of ${sampledOperations} operations.`,
    missingRemark(missingMembers, 'Operations that clients sent there are left out.'),
  );
}

function missingRemark(members: readonly string[], consequence: string): string {
  if (members.length === 0) return '';
  return `Down or too slow: ${members.map(shown).join(', ')}. ${consequence}`;
}

function nameOf({ name }: { readonly name: Uint8Array }): string {
  return name.length === 0 ? '(all)' : printable(name);
}

function table(...[header, rows]: Parameters<typeof formatTable>): string {
  return rows.length === 0 ? '' : formatTable(header, rows);
}

function sections(...texts: string[]): string {
  return texts.filter((text) => text !== '').join('\n\n');
}

/** A prefix or a key becomes `name`, or `nameBase64` if it is not UTF-8. */
function jsonOf(answer: ClusterUsage | ClusterTraffic): string {
  const rowOf = ({ name, ...figures }: { readonly name: Uint8Array }): object => {
    const text = textOf(name);
    return { ...(text === undefined ? { nameBase64: base64Of(name) } : { name: text }), ...figures };
  };
  const { total, prefixes, keys } = answer;
  return JSON.stringify({
    ...answer,
    total: rowOf(total!),
    prefixes: prefixes.map(rowOf),
    keys: keys.map(rowOf),
  });
}
