/** Reads a server's variables, and finds the mistakes with which it would start, but not as its operator has meant. */
import { editsBetween } from '../options/option-names.js';

type Environment = Readonly<Record<string, string | undefined>>;

export interface SettingMistake {
  /** The variable of the setting that was meant. */
  readonly variable: string;
  /** A message for the operator. It never repeats the value, which may be a secret. */
  readonly problem: string;
}

/** The variables with which every command connects to a cluster. */
export const clientVariables = [
  'KV_ENDPOINTS',
  'KV_TLS_CA',
  'KV_TLS_CERT',
  'KV_TLS_KEY',
  'KV_TLS_SERVER_NAME',
  'KV_TOKEN',
  'KV_TOKEN_FILE',
] as const;

/** The image gives these a value, so being set does not show that the operator has spelt them rightly. */
export const imageVariables: readonly string[] = ['KV_DATA_DIR', 'KV_HOST', 'KV_HTTP_PORT', 'KV_REDIS_HOST'];

/** Either of these gives the same setting. */
const tokenVariables = ['KV_TOKEN', 'KV_TOKEN_FILE'];

const prefix = 'KV_';

/** Kubernetes and Docker's links set these for each service whose name begins with `kv`. Compose's file reads KV_REDIS_PORT. */
const serviceVariable = /_SERVICE_(HOST|PORT)|_PORT_\d+_(TCP|UDP|SCTP)|_ENV_|^KV_REDIS_PORT$/;

/** Kubernetes and Docker's links describe a service called `kv` by `KV_PORT=tcp://10.0.0.7:50051`. */
const serviceLink = /^(tcp|udp|sctp):\/\//;

/** Names with fewer letters resemble too many unrelated ones, as ID resembles PID. */
const sharedLettersMin = 4;

/** Returns the value of a variable. An empty one counts as absent, and so does the address of a service. */
export function variableText(environment: Environment, name: string): string | undefined {
  const text = environment[name];
  const isLink = name.endsWith('_PORT') && text !== undefined && serviceLink.test(text);
  return text === '' || isLink ? undefined : text;
}

/**
 * Finds names that are close to one of the server's variables, and values in quotes. Other names pass, because applications
 * and other commands share the environment. A close name passes too if its setting is given, since nothing is missing then.
 *
 * @param variables all variables that the server reads
 * @param isGivenElsewhere returns whether a flag or a file gives the setting of a variable
 */
export function variableMistakes(
  environment: Environment,
  variables: readonly string[],
  isGivenElsewhere: (variable: string) => boolean = () => false,
): SettingMistake[] {
  const given = variables.filter(
    (variable) => variableText(environment, variable) !== undefined || isGivenElsewhere(variable),
  );
  if (tokenVariables.some((variable) => given.includes(variable))) given.push(...tokenVariables);
  return Object.keys(environment).flatMap((name) => {
    const text = variableText(environment, name);
    if (text === undefined || !name.startsWith(prefix) || serviceVariable.test(name)) return [];
    if (variables.includes(name)) {
      const problem = `${name}: its value is wrapped in quotes, which an env file of Docker or kubectl keeps; remove them.`;
      return /^(["']).*\1$/s.test(text) ? { variable: name, problem } : [];
    }
    const variable = meantBy(name, variables);
    if (variable === undefined) return [];
    if (given.includes(variable) && !imageVariables.includes(variable)) return [];
    return { variable, problem: `${name}: there is no such variable; did you mean ${variable}?` };
  });
}

/** Returns whether a command line has the flag of a variable, such as `--tls-ca` for KV_TLS_CA. */
export function hasFlagOf(words: readonly string[], variable: string): boolean {
  const flag = variable
    .replace(/^KV_(REDIS_)?/, '--')
    .replaceAll('_', '-')
    .toLowerCase();
  return words.some((word) => word === flag || word.startsWith(`${flag}=`));
}

/** Returns the value of a setting that is on or off, or undefined if the text is neither. */
export function parseBoolean(text: string): boolean | undefined {
  if (/^(true|yes|on|1)$/i.test(text)) return true;
  return /^(false|no|off|0)$/i.test(text) ? false : undefined;
}

/** Returns why the path cannot be meant as it is given, or undefined if it can. */
export function tildeProblem(source: string, path: string | undefined): string | undefined {
  if (path?.startsWith('~') !== true) return undefined;
  return `${source}: the path begins with ~, which only a shell takes for the home directory; write the whole path.`;
}

/** The beginning counts before the edits, or KV_TLS_CA_CERT would be taken for KV_TLS_CERT, and pass beside it. */
function meantBy(name: string, variables: readonly string[]): string | undefined {
  const letters = lettersOf(name);
  const shared = (variable: string): number =>
    haveSameLetters(letters, lettersOf(variable))
      ? letters.length
      : sharedStartLength(letters, lettersOf(variable));
  const edits = (variable: string): number => editsBetween(letters, lettersOf(variable));
  const stems = [name, name.replace(/_(FILE|PATH)$/, '')].map(lettersOf);
  return variables
    .filter((variable) => stems.some((stem) => areClose(stem, lettersOf(variable))))
    .sort((one, other) => shared(other) - shared(one) || edits(one) - edits(other))[0];
}

function sharedStartLength(one: string, other: string): number {
  let length = 0;
  while (length < one.length && one[length] === other[length]) length += 1;
  return length;
}

function lettersOf(name: string): string {
  return name.slice(prefix.length).toUpperCase().replaceAll(/[_-]/g, '');
}

/** Two names are close if one begins with the other, if only their order of letters differs, or if at most a third differs. */
function areClose(one: string, other: string): boolean {
  const [short, long] = one.length < other.length ? [one, other] : [other, one];
  if (haveSameLetters(one, other)) return true;
  if (short.length >= sharedLettersMin && long.startsWith(short)) return true;
  return long.length >= sharedLettersMin && editsBetween(one, other) <= long.length / 3;
}

function haveSameLetters(one: string, other: string): boolean {
  const sorted = (letters: string): string => letters.split('').sort().join('');
  return sorted(one) === sorted(other);
}
