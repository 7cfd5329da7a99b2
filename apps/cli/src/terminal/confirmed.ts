import type { OfflineContext } from '../command.js';
import { withInput } from '../input.js';

/**
 * Asks for confirmation on a terminal. Without a terminal the answer is yes, because the script's author has decided.
 */
export async function confirmed(
  context: Pick<OfflineContext, 'io' | 'err' | 'signal'>,
  question: () => Promise<string>,
): Promise<boolean> {
  const { io, err } = context;
  if (!isInteractive(io)) return true;
  await err.write(`${await question()} [y/N] `);
  return withInput(context, undefined, async ({ stream }) => {
    // A terminal gives a line at a time.
    for await (const line of stream) return /^y(es)?$/i.test(String(line).trim());
    return false;
  });
}

export function isInteractive(io: OfflineContext['io']): boolean {
  return io.stderr.isTTY === true && (io.stdin() as { isTTY?: boolean }).isTTY === true;
}
