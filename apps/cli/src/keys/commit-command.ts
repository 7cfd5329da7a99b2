import { parseCounter, savedText } from '@kv/arguments';
import { type Commit, commitBytesMax } from '@kv/client';
import type { Command } from 'commander';

import { printable } from '../bytes.js';
import type { Act } from '../command.js';
import { UsageError } from '../errors.js';
import { exitCodes } from '../exit-code.js';
import { readInput } from '../input.js';
import { bytesField, parseBytes } from '../record-line.js';
import { formatVersion, parseVersion } from './key-version.js';

type Fields = Record<string, unknown>;

/** This fits the largest commit, with each byte escaped as six characters. */
const inputBytesMax = 8 * commitBytesMax;

const example = `
The JSON has a list of checks and a list of writes, and either may be left out:

  { "checks": [{ "key": "todo:7", "ifVersion": "901943132160000-65537" }, { "key": "done:7", "ifAbsent": true }],
    "writes": [{ "type": "delete", "key": "todo:7" }, { "type": "put", "key": "done:7", "value": "ok", "ttlMs": 60000 }] }

A put may have ttlMs, expiresAtMs or keepTtl. Bytes that are not text go into keyBase64 and valueBase64.
{ "type": "increment", "key": "done", "by": 1 } adds to a counter.
"by" may also be text, such as "5", which keeps amounts beyond 2^53 exact.

--json prints {"applied":true,"versions":[...]} or {"applied":false,"failed":[{"key":...}]}.
After increments it also prints their "sums", as text.`;

export function addCommitCommand(program: Command, act: Act): void {
  program
    .command('commit')
    .description(
      'apply writes on several keys together if all checks hold, and print their versions; otherwise exit code 4',
    )
    .argument('[FILE]', 'the commit as JSON; without FILE or with - it is read from standard input')
    .addHelpText('after', example)
    .action(
      act<object>(async (context, file?: string) => {
        const { client, out, err, global, signal } = context;
        const input = await readInput(context, file, { name: 'the commit', bytesMax: inputBytesMax });
        const result = await client
          .commit(parseCommit(savedText(input, 'the commit')), { signal })
          .catch((error: unknown) => {
            // The client reports a field of the wrong type in this way.
            throw error instanceof TypeError ? new UsageError(error.message) : error;
          });
        if (result.applied) {
          const printed = { ...result, sums: result.sums?.map(String) };
          for (const line of global.json ? [JSON.stringify(printed)] : result.versions.map(formatVersion))
            await out.line(line);
          return exitCodes.ok;
        }
        const keys = result.failedKeys as Uint8Array[];
        if (global.json)
          await out.line(
            JSON.stringify({ applied: false, failed: keys.map((key) => bytesField('key', key)) }),
          );
        await err.line(`not applied: the check failed for ${keys.map(printable).join(', ')}`);
        return exitCodes.refused;
      }),
    );
}

/** Turns keys, values, amounts and versions into what the client takes. The client checks all the rest. */
function parseCommit(text: string): Commit<'binary', 'binary'> {
  const { checks, writes, ...unknown } = objectOf(parseJson(text), 'the commit');
  return {
    ...unknown,
    checks: listOf(checks, 'checks', (check) => {
      const { ifVersion } = check;
      return withBytes(
        typeof ifVersion === 'string' ? { ...check, ifVersion: parseVersion(ifVersion) } : check,
        'key',
      );
    }),
    writes: listOf(writes, 'writes', parseWrite),
  } as Commit<'binary', 'binary'>;
}

function parseWrite(fields: Fields): Fields {
  const write = withBytes(fields, 'key');
  const { type, by } = write;
  if (type === 'put') return withBytes(write, 'value');
  if (type !== 'increment' || typeof by !== 'string') return write;
  const amount = parseCounter(Buffer.from(by));
  if (amount === undefined)
    throw new UsageError(`by: a decimal integer of 64 bits is needed, not ${JSON.stringify(by)}`);
  return { ...write, by: amount };
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new UsageError(
      `the commit is not JSON (${(error as Error).message}); kv commit --help has an example`,
    );
  }
}

function listOf(list: unknown = [], name: string, parse: (fields: Fields) => Fields): Fields[] {
  if (!Array.isArray(list)) throw new UsageError(`${name}: a list is needed`);
  return list.map((item, index) => {
    const place = `${name}[${index}]`;
    const fields = objectOf(item, place);
    try {
      return parse(fields);
    } catch (error) {
      throw new UsageError(`${place}: ${(error as Error).message.replace(/^the line /, 'it ')}`);
    }
  });
}

function objectOf(value: unknown, name: string): Fields {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as Fields;
  throw new UsageError(`${name}: a JSON object is needed`);
}

function withBytes(fields: Fields, name: 'key' | 'value'): Fields {
  const others = Object.entries(fields).filter(([field]) => field !== `${name}Base64`);
  return { ...Object.fromEntries(others), [name]: parseBytes(name, fields) };
}
