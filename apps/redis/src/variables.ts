/** The environment variables that stand for flags. Their names follow from those of the flags, as in `kv-node`. */
import { parseBoolean, variableText } from '@kv/arguments';
import { KvError } from '@kv/client';
import { type Command, InvalidArgumentError, Option } from 'commander';

/** A flag that a variable can give too, such as `--tls-ca` and KV_TLS_CA. The flag wins. */
export class VariableOption extends Option {
  readonly variable: string;

  /** @param prefix It is `KV_REDIS_` if the gateway must not take the variable of a node that has the same flag. */
  constructor(flags: string, description: string, prefix: 'KV_' | 'KV_REDIS_' = 'KV_') {
    super(flags);
    this.variable = prefix + this.name().toUpperCase().replaceAll('-', '_');
    this.description = `${description} (env: ${this.variable})`;
  }
}

export function variablesOf(command: Command): string[] {
  return optionsWithVariables(command).map(({ variable }) => variable);
}

/**
 * Gives the flags that a parsed command line lacks the values of their variables. Commander's own `env()` would count an empty
 * variable as set, and take `false` for true.
 *
 * @throws KvError `invalid-argument` for a value that the flag does not take
 */
export function readVariables(command: Command, env: NodeJS.ProcessEnv): void {
  for (const option of optionsWithVariables(command)) {
    const name = option.attributeName();
    const text = variableText(env, option.variable);
    if (text !== undefined && command.getOptionValueSource(name) !== 'cli')
      command.setOptionValueWithSource(name, valueOf(option, text), 'env');
  }
}

function optionsWithVariables(command: Command): VariableOption[] {
  return command.options.filter((option) => option instanceof VariableOption);
}

function valueOf(option: VariableOption, text: string): unknown {
  if (option.isBoolean()) {
    const isOn = parseBoolean(text);
    if (isOn === undefined)
      throw new KvError('invalid-argument', `${option.variable}: expected true or false`);
    return isOn;
  }
  if (option.parseArg === undefined) return text;
  try {
    return option.parseArg<unknown>(text.trim(), undefined);
  } catch (error) {
    if (!(error instanceof InvalidArgumentError)) throw error;
    throw new KvError('invalid-argument', `${option.variable}: ${error.message}`);
  }
}
