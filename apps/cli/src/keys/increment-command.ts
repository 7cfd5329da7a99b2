import type { Command } from 'commander';

import { bytesOfArgument } from '../bytes.js';
import type { Act } from '../command.js';
import { UsageError } from '../errors.js';
import { exitCodes } from '../exit-code.js';
import { parseTtlMs } from './ttl-flag.js';

interface IncrementCommandOptions {
  readonly ttlMs?: number;
  readonly base64?: boolean;
}

const help = `
If KEY holds no counter, or the sum overflows, nothing changes and the exit code
is 2. --json prints the sum as a string, because most parsers round large
numbers.`;

export function addIncrementCommand(program: Command, act: Act): void {
  program
    .command('increment')
    .description('add BY to the counter under KEY and print the sum; an absent key counts as 0')
    .argument('<KEY>')
    .argument('[BY]', 'a whole number, which may be negative', '1')
    .option('--ttl-ms <ms>', 'the time to live, if this call creates the counter', parseTtlMs)
    .option('--base64', 'KEY is given as base64')
    .addHelpText('after', help)
    .action(
      act<IncrementCommandOptions>(async ({ client, out, options, global, signal }, key, by) => {
        if (!/^[-+]?\d+$/.test(by)) throw new UsageError(`BY: ${JSON.stringify(by)} is not a whole number`);
        const bytes = bytesOfArgument(key, { name: 'KEY', base64: options.base64 === true });
        const sum = String(await client.increment(bytes, BigInt(by), { ttlMs: options.ttlMs, signal }));
        // The sum is a string in JSON, because most parsers round numbers above 2^53.
        await out.line(global.json ? JSON.stringify({ sum }) : sum);
        return exitCodes.ok;
      }),
    );
}
