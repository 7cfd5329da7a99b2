/** COMMAND and CONFIG GET, with which libraries and tools find out what a server can do. */
import { keywordOf, type Words } from '../commands/arguments.js';
import { keyPlaces } from '../commands/command.js';
import { checkArity, keyCommands } from '../commands/key-commands.js';
import { globOf } from '../commands/scan-options.js';
import { answer, type Plan } from '../commands/step.js';
import { databaseCount, figuresWaitMs } from '../limits.js';
import { refusal } from '../resp/errors.js';
import { bulk, type Reply } from '../resp/reply.js';
import type { Command, Preparation } from './command.js';
import { evictionPolicyOf } from './info.js';
import { unknownSubcommand } from './left-out.js';
import type { Session } from './session.js';

export function describeCommands(words: Words, commands: ReadonlyMap<string, Command>): Plan {
  const subcommand = words.length === 1 ? 'info' : keywordOf(words[1]);
  if (subcommand === 'info') {
    const names = words.length > 2 ? words.slice(2).map(keywordOf) : [...commands.keys()];
    return answer(names.map((name) => descriptionOf(name, commands.get(name))));
  }
  // `redis-cli` uses its own help if COMMAND DOCS fails.
  if (subcommand !== 'count' && subcommand !== 'list') throw unknownSubcommand(words);
  checkArity(`command|${subcommand}`, 2, words);
  return answer(subcommand === 'count' ? commands.size : [...commands.keys()]);
}

/** The last four fields are the ACL categories, tips, key specifications and subcommands. */
function descriptionOf(name: string, command: Command | undefined): Reply {
  if (command === undefined) return null;
  const onKeys = keyCommands.get(name);
  const flags = onKeys === undefined ? [] : [{ status: onKeys.writes ? 'write' : 'readonly' }];
  const keys = onKeys?.keys ?? (name === 'watch' ? keyPlaces.all : keyPlaces.counted);
  return [name, command.arity, { set: flags }, ...keys, ...Array<Reply>(4).fill({ set: [] })];
}

export function prepareConfig(_: Words, session: Session): Preparation {
  return (turn) =>
    session.admit(turn).then(() => session.store.usage.refresh({ isThorough: false, waitMs: figuresWaitMs }));
}

export function config(words: Words, session: Session): Plan {
  const { shared } = session;
  const subcommand = keywordOf(words[1]);
  if (subcommand === 'set')
    throw refusal('kv-redis is set up by its flags, and has no keyspace notifications');
  if (subcommand !== 'get') throw unknownSubcommand(words);
  checkArity('config|get', -3, words);
  const settings = {
    appendonly: 'yes',
    'cluster-enabled': 'no',
    databases: String(databaseCount),
    maxclients: String(shared.connectionsMax),
    'maxmemory-policy': evictionPolicyOf(session),
    'notify-keyspace-events': '',
    save: '',
    timeout: '0',
  };
  const found = new Map<string, string>();
  for (const word of words.slice(2)) {
    const glob = globOf(bulk(word.toString('latin1').toLowerCase()));
    for (const [name, value] of Object.entries(settings))
      if (glob.matches(bulk(name), shared.budget)) found.set(name, value);
  }
  return answer({ map: [...found] });
}
