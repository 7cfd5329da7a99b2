import type { WatchEvent } from '@kv/client';
import { KvError } from '@kv/errors';
import { type Command, Option } from 'commander';

import { base64Of, bytesOfArgument, printable } from '../bytes.js';
import { type Act, base64Option, type CommandContext } from '../command.js';
import { errorObjectOf, sentenceOf } from '../errors.js';
import { exitCodes } from '../exit-code.js';
import { bytesField, recordFields } from '../record-line.js';
import { checkWildcard } from '../records/prefix.js';

interface WatchCommandOptions {
  readonly prefix?: string;
  readonly key?: string;
  readonly base64?: boolean;
}

type WatchContext = CommandContext<WatchCommandOptions>;
type ByteEvent = WatchEvent<Uint8Array, Uint8Array>;

const help = `
Each line is one event, with tabs between its fields:

  put KEY VALUE   The key has this value.
  gone KEY        The key was deleted, or has expired.
  synced          The lines so far are current (on standard error).
  stale: ...      Changes may be missing until "synced" (on standard error).

With --json, each event is an object with one of these four types, and "synced"
comes every second.

A watch reads at a quorum, regardless of --consistency. It survives an outage,
and then prints what has changed. It notices a closed pipe only at its next
write. If the reader of the output has stopped, press Ctrl-C twice.`;

export function addWatchCommand(program: Command, act: Act): void {
  program
    .command('watch')
    .description(
      'print each key and its value, then every change, until Ctrl-C; intermediate values may be skipped',
    )
    .option('--prefix <P>', 'watch only the keys that begin with P')
    .addOption(new Option('--key <K>', 'watch only the key K').conflicts('prefix'))
    .option(...base64Option)
    .addHelpText('after', help)
    .action(
      act<WatchCommandOptions>(async (context) => {
        const print = context.global.json ? printerForPrograms(context) : printerForPeople(context);
        try {
          await checkWildcard(context);
          // The next event is asked for only when the output has room, so a slow reader skips states and nothing piles up.
          for await (const event of eventsOf(context)) await print(event);
        } catch (error) {
          if (!context.signal.aborted) throw error;
        }
        return exitCodes.ok;
      }),
    );
}

/** A watch tries for ever. That is right once it runs, but a mistyped endpoint must fail as it does in every other command. */
async function* eventsOf({
  client,
  io,
  options,
  global,
  signal,
}: WatchContext): AsyncGenerator<ByteEvent, void> {
  const { prefix = '', key, base64 = false } = options;
  const keys =
    key === undefined
      ? { prefix: bytesOfArgument(prefix, { name: '--prefix', base64 }) }
      : { key: bytesOfArgument(key, { name: '--key', base64 }) };
  const late = new AbortController();
  const begun = new AbortController();
  const watch = client.watch({ ...keys, signal: AbortSignal.any([signal, late.signal]) });
  let failure = new KvError(
    'timeout',
    `the watch did not begin within ${global.timeoutMs} ms (--timeout-ms)`,
  );
  io.sleep(global.timeoutMs, begun.signal).then(
    () => late.abort(failure),
    () => undefined,
  );
  try {
    for await (const event of watch) {
      if (event.type === 'stale' && !begun.signal.aborted) failure = event.error;
      else {
        begun.abort(null);
        yield event;
      }
    }
  } finally {
    begun.abort(null);
  }
}

function printerForPeople({ out, err, options }: WatchContext): (event: ByteEvent) => Promise<void> {
  const show = options.base64 === true ? base64Of : printable;
  let state: 'synced' | 'stale' | undefined;
  return async (event) => {
    // Any bytes are valid in the encoding `binary`, so every put has a value.
    if (event.type === 'put') return out.line(`put\t${show(event.key)}\t${show(event.value!)}`);
    if (event.type === 'gone') return out.line(`gone\t${show(event.key)}`);
    if (event.type === state) return;
    state = event.type;
    await err.line(event.type === 'stale' ? `stale: ${sentenceOf(event.error)}` : 'synced');
  };
}

function printerForPrograms({ out }: WatchContext): (event: ByteEvent) => Promise<void> {
  return (event) => out.line(JSON.stringify({ type: event.type, ...fieldsOf(event) }));
}

function fieldsOf(event: ByteEvent): object {
  switch (event.type) {
    case 'put':
      return { ...recordFields({ ...event, value: event.value! }), version: event.version };
    case 'gone':
      return bytesField('key', event.key);
    case 'synced':
      return { atMs: event.atMs };
    case 'stale':
      return errorObjectOf(event.error);
  }
}
