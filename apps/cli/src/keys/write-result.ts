import { type ConditionalResult, unknown, type ValueEntry, type WriteResult } from '@kv/client';

import { base64Of, printable } from '../bytes.js';
import type { CommandContext } from '../command.js';
import { type ExitCode, exitCodes } from '../exit-code.js';
import { formatVersion } from './key-version.js';
import { bytesField } from '../record-line.js';

export interface WriteResultOptions {
  readonly previous?: boolean;
  readonly base64?: boolean;
}

type WriteContext = CommandContext<WriteResultOptions>;

/** Whether a write has to ask for the previous value. */
export function wantsPrevious({ options, global }: WriteContext): boolean {
  return options.previous === true || global.json;
}

/** Prints the result of a put or delete, with or without a condition. */
export async function reportWrite(
  result: ConditionalResult<Uint8Array>,
  context: WriteContext,
  { isConditional }: { readonly isConditional: boolean },
): Promise<ExitCode> {
  if ('current' in result) {
    await printRefusal(result.current, context);
    return exitCodes.refused;
  }
  await printWrite(result, context, isConditional ? { applied: true } : {});
  return exitCodes.ok;
}

/** An entry as `--json` shows it. */
export function entryFields({ value, version, expiresAtMs }: ValueEntry<Uint8Array>): object {
  return { ...bytesField('value', value), version, expiresAtMs };
}

/** Prints the version, and the previous value if that was asked for. */
async function printWrite(
  { version, previous }: WriteResult<Uint8Array>,
  { out, options, global }: WriteContext,
  moreFields: object,
): Promise<void> {
  if (global.json) {
    const state = previous === unknown ? 'unknown' : previous === undefined ? 'none' : 'value';
    const value = previous instanceof Uint8Array ? bytesField('previousValue', previous) : {};
    await out.line(JSON.stringify({ ...moreFields, version, previous: state, ...value }));
    return;
  }
  await out.line(formatVersion(version));
  if (options.previous !== true) return;
  await out.line(previous === unknown ? 'previous unknown' : `previous ${describe(previous, options)}`);
}

/** No version is printed as the result, so that a script cannot mistake the conflicting version for its own. */
async function printRefusal(
  current: ValueEntry<Uint8Array> | undefined,
  { out, err, options, global }: WriteContext,
): Promise<void> {
  if (global.json) {
    await out.line(
      JSON.stringify({ applied: false, current: current === undefined ? null : entryFields(current) }),
    );
  } else if (options.previous === true) await out.line(`current ${describe(current?.value, options)}`);
  const state =
    current === undefined ? 'does not exist' : `exists with version ${formatVersion(current.version)}`;
  await err.line(`not applied: the key ${state}`);
}

function describe(value: Uint8Array | undefined, { base64 }: WriteResultOptions): string {
  if (value === undefined) return 'none';
  return `value: ${base64 === true ? base64Of(value) : printable(value)}`;
}
