import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** A program that measures something and prints its figures. */
export interface Benchmark {
  readonly name: string;
  readonly description: string;
  readonly file: string;
  readonly arguments: readonly string[];
  /** A quick run uses these instead of `arguments`. */
  readonly quickArguments: readonly string[];
  /** A need is `linux`, a program on the PATH, or `checkout` for another checkout as the first argument. */
  readonly needs: readonly string[];
}

const suffix = '.bench.mjs';
const notSearched = ['node_modules', 'dist'];

/** Returns the compiled benchmarks, and then every script below the folder. */
export function findBenchmarks(folder: string): Benchmark[] {
  const scripts = scriptsIn(folder, '').sort();
  return [...compiledIn(folder), ...scripts.map((path) => describeScript(folder, path))];
}

function compiledIn(folder: string): Benchmark[] {
  const bench = (name: string, description: string): Benchmark => ({
    name,
    description,
    file: join(folder, 'dist/main.js'),
    arguments: [`--${name}`],
    quickArguments: [`--${name}`, '--quick'],
    needs: [],
  });
  return [
    bench('overview', 'Rates and latencies of a cluster beside Redis and etcd.'),
    bench('storage', 'The embedded store beside classic-level, lmdb, SQLite and a Map.'),
    {
      ...bench('features', 'The CPU time of each feature and interface beside Redis and lmdb.'),
      needs: ['linux', 'redis-server'],
    },
    {
      name: 'failover',
      description:
        'Waits, failures and lost writes while a server fails, beside etcd and Redis with Sentinel.',
      file: join(folder, 'dist/failover/main.js'),
      arguments: [],
      quickArguments: ['--faults', 'killed', '--runs', '1', '--seconds', '2'],
      needs: ['linux', 'unshare', 'redis-server', 'etcd'],
    },
    {
      name: 'loading',
      description: 'Imports and short commands, with the packages as they are packed.',
      file: join(folder, 'dist/loading/main.js'),
      arguments: [],
      quickArguments: ['--keys', '5000', '--turns', '1'],
      needs: [],
    },
    {
      name: 'size',
      description: 'Listings, restarts, rebuilds, backups and joins with many keys.',
      file: join(folder, 'dist/size/main.js'),
      arguments: [],
      quickArguments: ['--keys', '5000'],
      needs: ['linux'],
    },
  ];
}

function scriptsIn(folder: string, below: string): string[] {
  return readdirSync(join(folder, below), { withFileTypes: true }).flatMap((entry) => {
    const path = below + entry.name;
    if (!entry.isDirectory()) return path.endsWith(suffix) ? [path] : [];
    return notSearched.includes(entry.name) ? [] : scriptsIn(folder, `${path}/`);
  });
}

/** Reads the comment at the head of a script: its first sentence, its usage, and the lines `@needs …` and `@quick …`. */
function describeScript(folder: string, path: string): Benchmark {
  const file = join(folder, path);
  const [comment = ''] = /^(?:\/\*[^]*?\*\/|(?:\/\/.*\n)+)/m.exec(readFileSync(file, 'utf8')) ?? [];
  const lines = comment.split('\n').map((line) => line.replace(/^\s*(\/\*+|\*\/?|\/\/)|\*\/$/g, '').trim());
  const tag = (name: string): string[] =>
    lines.filter((line) => line.startsWith(`@${name} `)).flatMap((line) => line.split(/\s+/).slice(1));
  const [firstParagraph = ''] = lines
    .join('\n')
    .trim()
    .split(/\n[\n@]/);
  return {
    name: path.slice(0, -suffix.length),
    description: firstParagraph.replaceAll('\n', ' ').split(/(?<=\.) /)[0]!,
    file,
    arguments: [],
    quickArguments: tag('quick'),
    needs: [...tag('needs'), ...(comment.includes(`${suffix} OTHER_CHECKOUT`) ? ['checkout'] : [])],
  };
}
