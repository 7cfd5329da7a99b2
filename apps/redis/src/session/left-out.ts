/** The errors for commands that the gateway does not have. */
import { keywordOf, type Words } from '../commands/arguments.js';
import { CommandError, quoted, refusal } from '../resp/errors.js';

/** Clients probe for other commands, such as those of newer releases, and expect Redis's own `ERR unknown command` for them. */
const families: readonly (readonly [names: RegExp, cause: string])[] = [
  [
    /^x(?:ack|add|(?:auto)?claim|del|group|info|len|pending|(?:rev)?range|read|readgroup|setid|trim)$/,
    'has no streams; for job queues, use @kv/queue',
  ],
  [
    /^b(?:[lr]pop|[lz]mpop|lmove|rpoplpush|zpopmin|zpopmax)$/,
    'has no blocking commands; for job queues, use @kv/queue',
  ],
  [
    /^(?:[gs]etbit|bit(?:count|field|field_ro|op|pos)|pf(?:add|count|merge)|geo\w+)$/,
    'has no bitmaps, HyperLogLogs or geospatial indexes',
  ],
  [/^(?:migrate|restore)$/, 'does not offer it; `kv-redis import` copies a running Redis into the cluster'],
  [
    /^(?:copy|dump|fcall|lcs|move|randomkey|sort|substr|swapdb|(?:eval|evalsha|fcall|sort)_ro)$/,
    'does not offer it',
  ],
];

/** Returns the error for a command on data that Redis has and the gateway has not. */
export function leftOut(word: Buffer): CommandError | undefined {
  const cause = families.find(([names]) => names.test(keywordOf(word)))?.[1];
  return cause === undefined ? undefined : refusal(`unknown command '${quoted(word)}': kv-redis ${cause}`);
}

export function unknownCommand(word: Buffer): CommandError {
  return (
    leftOut(word) ?? new CommandError(`ERR unknown command '${quoted(word)}', which kv-redis does not offer`)
  );
}

export function unknownSubcommand(words: Words): CommandError {
  const command = keywordOf(words[0]).toUpperCase();
  return new CommandError(
    `ERR unknown subcommand '${quoted(words[1]!)}' of ${command}, which kv-redis does not offer`,
  );
}
