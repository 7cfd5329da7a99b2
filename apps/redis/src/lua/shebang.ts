import type { ErrorReply } from '../resp/reply.js';
import { oneLine } from './replies.js';

/** These flags control features that the gateway does not have. `no-writes` is not listed, because ignoring it would break its promise. */
const ignoredFlags = new Set([
  'allow-oom',
  'allow-stale',
  'no-cluster',
  'allow-cross-slot-keys',
  'allow-key-locking',
]);

/** Checks a first line such as `#!lua flags=allow-oom`. The line is `undefined` if it has no end. */
export function shebangError(line: string | undefined): ErrorReply | undefined {
  if (line === undefined) return { error: 'ERR Invalid script shebang' };
  const [engine, ...options] = oneLine(line).trim().split(/\s+/);
  if (engine !== '#!lua') return { error: `ERR Unexpected engine in script shebang: ${engine!}` };
  for (const option of options) {
    if (!option.startsWith('flags=')) return { error: `ERR Unknown lua shebang option: ${option}` };
    const flags = option.slice('flags='.length).split(',');
    const refused = flags.find((flag) => flag !== '' && !ignoredFlags.has(flag));
    if (refused !== undefined) return { error: `ERR Unexpected flag in script shebang: ${refused}` };
  }
  return undefined;
}
