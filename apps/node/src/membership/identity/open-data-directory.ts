import { isErrorCode } from '@kv/errors';
import { movedAddresses } from '@kv/membership';
import {
  damagedFile,
  denialDetails,
  type DirectoryLock,
  type FileSystem,
  isDamage,
  ownerAdvice,
  refuseStoreDirectory,
} from '@kv/storage';

import { isStartFailure, StartFailure } from '../../errors.js';
import { memoryDirectory, type NodeOptions } from '../../options.js';
import { memberMemoryName } from '../admission/member-memory.js';
import { readViewFile, writeViewFile } from '../views/view-file.js';
import { type NodeIdentity, readNodeFile, writeNodeFile } from './node-file.js';
import {
  confirmIdentity,
  createIdentity,
  type IdentityPorts,
  refoundedIdentity,
  type Resolved,
} from './resolve-identity.js';

type Ports = IdentityPorts & { readonly fileSystem: FileSystem };

const storeName = 'store';
/** The storage engine's first file, which exists before any record does. */
const storeManifestName = 'MANIFEST';

/** The data directory, locked for this process, with the identity of its member. */
export interface DataDirectory extends Resolved {
  /** Where the storage engine keeps its files. */
  readonly engineDirectory: string;
  /** The names that the directory held when it was opened. */
  readonly names: readonly string[];
  /** Whether a storage engine has run in the directory before. */
  readonly hadStore: boolean;
  release(): Promise<void>;
}

type Identified = Resolved & Pick<DataDirectory, 'hadStore'>;

/**
 * Locks the directory and reads its identity. In a new directory it writes the identity before anything else.
 *
 * @throws StartFailure `data-directory` if it is in use, damaged or not writable, or belongs to another node or cluster,
 *   or to an embedded store. Errors of `findCluster` are passed on.
 */
export async function openDataDirectory(options: NodeOptions, ports: Ports): Promise<DataDirectory> {
  const { dataDirectory: directory } = options;
  if (directory === memoryDirectory) {
    const resolved = await createIdentity(options, ports);
    return {
      ...resolved,
      engineDirectory: memoryDirectory,
      names: [],
      hadStore: false,
      release: () => Promise.resolve(),
    };
  }
  const checkNames = (names: readonly string[]): Promise<void> =>
    refuseStoreDirectory(ports.fileSystem, directory, names);
  let lock: DirectoryLock | undefined;
  try {
    await ports.fileSystem.makeDirectory(directory);
    lock = await ports.fileSystem.lock(directory, checkNames);
    const names = await ports.fileSystem.list(directory);
    await checkNames(names);
    const resolved = await identify(options, ports, names);
    const held = lock;
    return {
      ...resolved,
      engineDirectory: `${directory}/${storeName}`,
      names,
      release: () => held.release(),
    };
  } catch (error) {
    await lock?.release();
    throw dataDirectoryFailure(directory, error);
  }
}

async function identify(options: NodeOptions, ports: Ports, names: readonly string[]): Promise<Identified> {
  const { fileSystem } = ports;
  const { dataDirectory: directory } = options;
  const stored = await readNodeFile(directory, fileSystem, names);
  if (stored !== undefined) {
    const state = await readViewFile(directory, fileSystem);
    if (state?.dismissal?.reason === 'refounded') {
      const { join } = state.dismissal;
      const refounded =
        join === undefined
          ? refoundedIdentity(options, stored)
          : await joinAnew({ ...options, join }, stored, ports);
      // view.json is written last. After a crash in between, the dismissal in the old one makes the next start repeat this.
      await writeNodeFile(directory, refounded.identity, fileSystem);
      await writeViewFile(directory, refounded.state, fileSystem);
      return identify(options, ports, await fileSystem.list(directory));
    }
    const confirmed = await confirmIdentity(options, { identity: stored, stored: state }, ports);
    // A move is durable before anybody is called.
    if (confirmed.state !== state && movedAddresses(confirmed.state.view).length > 0)
      await writeViewFile(directory, confirmed.state, fileSystem);
    // The member's memory is first written after the engine has opened, so an interrupted first start leaves none.
    return { ...confirmed, hadStore: names.includes(memberMemoryName) };
  }
  await refuseUsed(directory, fileSystem);
  const resolved = await createIdentity(options, ports);
  // node.json is written last, because it marks the directory as used.
  await writeViewFile(directory, resolved.state, fileSystem);
  await writeNodeFile(directory, resolved.identity, fileSystem);
  return { ...resolved, hadStore: false };
}

/** Gives a premature founder a new identity. Its store is empty, and its files describe the cluster that it gives up. */
async function joinAnew(options: NodeOptions, { id, peers }: NodeIdentity, ports: Ports): Promise<Resolved> {
  const { fileSystem } = ports;
  const { dataDirectory: directory } = options;
  const store = `${directory}/${storeName}`;
  for (const name of await fileSystem.list(store)) await fileSystem.remove(`${store}/${name}`);
  await fileSystem.syncDirectory(store);
  if ((await fileSystem.list(directory)).includes(memberMemoryName))
    await fileSystem.remove(`${directory}/${memberMemoryName}`);
  return createIdentity(
    { ...options, id, peers: options.peers ?? (peers.length > 0 ? peers : undefined) },
    ports,
  );
}

/**
 * Refuses a directory that has records but no identity. Under a new identity this node would answer for writes that another
 * member acknowledged, and might issue versions under the wrong number.
 */
async function refuseUsed(directory: string, fileSystem: FileSystem): Promise<void> {
  const names = await fileSystem.list(`${directory}/${storeName}`).catch((error: unknown): string[] => {
    if ((error as { code?: unknown }).code === 'ENOENT') return [];
    throw error;
  });
  if (!names.includes(storeManifestName)) return;
  throw damagedFile(`${directory} holds data, but node.json, which says whose it is, is missing`);
}

/** Turns any error into a StartFailure whose message names the directory. */
export function dataDirectoryFailure(directory: string, error: unknown): StartFailure {
  if (isStartFailure(error)) return error;
  const { code, message, cause } = error as { code?: unknown; message?: string; cause?: unknown };
  const facts = { cause: error, ...(isErrorCode(code) ? { code } : {}) };
  const sentence = (message ?? String(error)) + denialDetails(error) + ownerAdvice(cause ?? error, directory);
  const named = sentence.includes(directory) ? sentence : `${directory}: ${sentence}`;
  return new StartFailure(
    'data-directory',
    `--data-dir: cannot use the data directory: ${named}${isDamage(error) ? damageAdvice : ''}`,
    facts,
  );
}

/** A node with a damaged file may not know whether it has peers. So the advice covers both cases, and deletes nothing. */
const damageAdvice =
  '. If that lasts, move the directory to another path OLD, and start the node with its flags and an empty directory. Other replicas rebuild it. If it held the only copy, stop the applications first, and afterwards do what kv doctor says and copy the entries back: kv storage dump OLD | kv import';
