/** `view.json`: the newest view that this member knows, and its votes on the successor. Nothing of it counts before it is durable. */
import { KvError } from '@kv/errors';
import { noVotes, type View, type Votes } from '@kv/membership';
import type { FileSystem } from '@kv/storage';

import { openSealedJson, sealJson } from '../../files/sealed-json.js';
import { readWholeFile, writeWholeFile } from '../../files/whole-file.js';
import { memoryDirectory } from '../../options.js';

export interface ViewState {
  readonly view: View;
  readonly votes: Votes;
  /** The incarnation of which `votes` are whole; any other has to merge those of the other voters first (rule 39). */
  readonly votesOf: number;
  /** This directory took the place of a lost one, and is not rebuilt yet. */
  readonly hasLostDisk: boolean;
  /** The newest incarnation that is known to lack nothing that it acknowledged. Default 1, which has never lost anything. */
  readonly intactIn?: number | undefined;
  readonly dismissal?: Dismissal | undefined;
}

/** Why a node stops by itself. */
export interface Dismissal {
  /**
   * `stray`: it created a cluster of its own in the place of another's member. `duplicate`: another process runs as this member.
   * `refounded`: it never counted, and its peers have another cluster, which it joins with its next start. Only after these last two
   * may its directory serve again.
   */
  readonly reason: 'removed' | 'stray' | 'duplicate' | 'refounded';
  /** With `refounded`, the address of a member of that cluster. Undefined: it is the scattered cluster of this node's own list. */
  readonly join?: string | undefined;
  /** One sentence, and what to do. */
  readonly message: string;
}

const name = 'view.json';
const format = 1;

export function firstState(view: View, hasLostDisk = false): ViewState {
  return { view, votes: noVotes, votesOf: 0, hasLostDisk };
}

/** @returns undefined if there is none: a founder's first view follows from `node.json` */
export async function readViewFile(
  directory: string,
  fileSystem: FileSystem,
): Promise<ViewState | undefined> {
  const bytes = await readWholeFile({ directory, name }, fileSystem);
  if (bytes === undefined) return undefined;
  const { format: found, ...state } = openSealedJson(bytes) ?? {};
  if (found === format) return completed(state as unknown as ViewState);
  if (found !== undefined) throw new KvError('unimplemented', `${name} is of a newer release`);
  throw new KvError('corrupt', `${directory}/${name} is damaged: start the node with an empty directory`);
}

/** An earlier release counted no moves. */
function completed(state: ViewState): ViewState {
  const counted = (view: View): View => ({
    ...view,
    members: view.members.map((member) => ({ ...{ moves: 0 }, ...member })),
  });
  const { view, votes } = state;
  return {
    ...state,
    view: counted(view),
    votes: { ...votes, accepted: votes.accepted && counted(votes.accepted) },
  };
}

export async function writeViewFile(
  directory: string,
  state: ViewState,
  fileSystem: FileSystem,
): Promise<void> {
  if (directory === memoryDirectory) return;
  await writeWholeFile({ directory, name }, sealJson({ format, ...state }, { indent: 0 }), fileSystem);
}
