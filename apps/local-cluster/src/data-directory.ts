import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { KvError } from '@kv/errors';

/** The settings that a directory's data was created with. With others, keys would lie where no node looks. */
export interface ClusterShape {
  readonly nodes: number;
  readonly basePort: number;
}

const shapeFile = 'local-cluster.json';

/**
 * Returns the shape that the directory's data was created with, or undefined if it holds no cluster.
 * @throws KvError `corrupt` if `local-cluster.json` cannot be parsed.
 */
export async function readShape(directory: string): Promise<ClusterShape | undefined> {
  const path = join(directory, shapeFile);
  const text = await readFile(path, 'utf8').catch((error: unknown) => {
    if (codeOf(error) === 'ENOENT' || codeOf(error) === 'ENOTDIR') return undefined;
    throw unusable(directory, error);
  });
  if (text === undefined) return undefined;
  try {
    const { nodes, basePort } = JSON.parse(text) as Record<string, unknown>;
    if (Number.isInteger(nodes) && Number.isInteger(basePort)) return { nodes, basePort } as ClusterShape;
  } catch {
    // Invalid JSON gets the same error below as JSON with the wrong fields.
  }
  throw new KvError('corrupt', `${path} is damaged: restore it, or move the directory away`);
}

/**
 * @throws KvError `invalid-argument`, naming both values, if existing data was created with another shape.
 */
export function requireSameShape(
  directory: string,
  old: ClusterShape | undefined,
  asked: ClusterShape,
): void {
  if (old === undefined) return;
  if (old.nodes !== asked.nodes) throw otherShape(directory, 'nodes', old.nodes, asked.nodes);
  if (old.basePort !== asked.basePort) throw otherShape(directory, 'base-port', old.basePort, asked.basePort);
}

function otherShape(directory: string, flag: string, was: number, asked: number): KvError {
  return new KvError(
    'invalid-argument',
    `${directory} holds a cluster made with --${flag} ${was}, not ${asked}: start it with --${flag} ${was}, or choose another --data-dir`,
  );
}

/**
 * Creates the directory with a folder for each node, and stores the shape.
 * @throws KvError `internal`, naming the directory, if it cannot be written.
 */
export async function prepareDirectory(
  directory: string,
  ids: readonly string[],
  shape: ClusterShape,
): Promise<void> {
  try {
    await mkdir(directory, { recursive: true });
    const temporary = join(directory, `${shapeFile}.new`);
    await writeFile(temporary, `${JSON.stringify(shape)}\n`);
    for (const id of ids) await mkdir(join(directory, id), { recursive: true });
    await rename(temporary, join(directory, shapeFile));
  } catch (error) {
    throw unusable(directory, error);
  }
}

function unusable(directory: string, cause: unknown): KvError {
  const reason = codeOf(cause) ?? String(cause);
  return new KvError('internal', `data directory ${directory} cannot be written (${reason})`, { cause });
}

/**
 * Reads the field instead of using `instanceof`, because under Jest Node's own errors come from another
 * realm.
 */
function codeOf(error: unknown): string | undefined {
  return (error as NodeJS.ErrnoException | null | undefined)?.code;
}
