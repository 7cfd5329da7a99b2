/** `view.json`: the newest view that this member knows, and its votes on the successor. Nothing of it counts before it is durable. */
import { KvError } from '@kv/errors';
import { noVotes, type View, type ViewMember, type Votes } from '@kv/membership';
import { damagedFile, type FileSystem } from '@kv/storage';

import { openSealedJson, sealJson } from '../../files/sealed-json.js';
import { readWholeFile, writeWholeFile } from '../../files/whole-file.js';
import { memoryDirectory } from '../../options.js';

export interface ViewState {
  readonly view: View;
  readonly votes: Votes;
  /** The incarnation in which `votes` are complete. Any other incarnation must first merge the other voters' votes (rule *Voters*). */
  readonly votesOf: number;
  /** This directory took the place of a lost one, and is not rebuilt yet. */
  readonly hasLostDisk: boolean;
  /** The newest incarnation that is known to hold all that it acknowledged. The default is 1, which has never lost anything. */
  readonly intactIn?: number | undefined;
  /** The incarnation that began because this directory was an old copy. That loss is over once `intactIn` has reached it. */
  readonly oldCopyIn?: number | undefined;
  readonly dismissal?: Dismissal | undefined;
}

/** Why a node stops by itself. */
export interface Dismissal {
  /**
   * - `removed`: the member was removed from its cluster.
   * - `stray`: the node is a member of one cluster, but has created another.
   * - `duplicate`: another process runs as this member.
   * - `refounded`: the node was never admitted, and its peers have another cluster, which it joins with its next start.
   *
   * The directory may serve again only after `duplicate` and `refounded`.
   */
  readonly reason: 'removed' | 'stray' | 'duplicate' | 'refounded';
  /** For `refounded`, the address of a member of the cluster to join. Without it the node joins the scattered cluster of its own list. */
  readonly join?: string | undefined;
  /** One sentence that says what happened and what to do. */
  readonly message: string;
}

const name = 'view.json';
const format = 1;

export function firstState(view: View, hasLostDisk = false): ViewState {
  return { view, votes: noVotes, votesOf: 0, hasLostDisk };
}

/** @returns undefined if the file does not exist. A founder's first view then follows from `node.json`. */
export async function readViewFile(
  directory: string,
  fileSystem: FileSystem,
): Promise<ViewState | undefined> {
  const bytes = await readWholeFile({ directory, name }, fileSystem);
  if (bytes === undefined) return undefined;
  const { format: found, ...state } = openSealedJson(bytes) ?? {};
  if (found === format) return completed(state as unknown as ViewState);
  if (found !== undefined) throw new KvError('unimplemented', `${name} is of a newer release`);
  throw damagedFile(`${directory}/${name} is damaged`);
}

/** Adds `moves` to the members, because an earlier release did not store it. */
function completed(state: ViewState): ViewState {
  const counted = (view: View): View => ({
    ...view,
    members: view.members.map((member: Omit<ViewMember, 'moves'>) => ({ moves: 0, ...member })),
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
