/**
 * The options that select keys. Of two values, commander would keep the last, and a command would do less
 * than it was asked to.
 */
const selectors = ['prefix', 'key', 'match'];

/** The part of commander's `Command` that is needed here. */
interface Command {
  readonly commands: readonly Command[];
  on(event: string, listener: (value: string) => void): unknown;
  error(message: string): never;
}

/**
 * Makes a command and all its subcommands refuse a second, different `--prefix`, `--key` or `--match` while
 * they parse their arguments.
 */
export function refuseSecondSelectors(command: Command): void {
  for (const name of selectors) {
    let first: string | undefined;
    command.on(`option:${name}`, (value) => {
      first ??= value;
      if (value !== first)
        command.error(
          `error: --${name} was given twice with different values; run the command once for each`,
        );
    });
  }
  for (const subcommand of command.commands) refuseSecondSelectors(subcommand);
}
