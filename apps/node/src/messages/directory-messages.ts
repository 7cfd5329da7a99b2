/** Converts the data directories that members show and remember to and from their wire messages. */
import { type Directory as DirectoryMessage, DirectoryVerdict, type PingResponse } from '@kv/proto/internal';
import type { Directory } from '@kv/replication';

import { rulesKnown } from './release.js';

export interface Judgement {
  readonly verdict: 'accepted' | 'outdated';
  readonly remembered: readonly Directory[];
  readonly replaced?: readonly Directory[];
  readonly confirmed: boolean;
}

export interface JudgedAnswer extends Omit<Judgement, 'verdict'> {
  /** The verdict is undefined if the peer could not judge the directory. */
  readonly verdict: 'accepted' | 'outdated' | undefined;
  /** Whether the peer has been admitted since its own start. */
  readonly counts: boolean;
  /** The memory limit in the peer's heartbeat. It replaces the remembered limit, even if the peer's log has not grown since a restart. */
  readonly memoryBytesMax?: number | undefined;
}

export function fromDirectory(directory: Directory): DirectoryMessage {
  return { ...directory, id: Buffer.from(directory.id, 'hex') };
}

export function toDirectory(message: DirectoryMessage): Directory {
  const { id, openingId, logSequence } = message;
  // Peers pass on entries without an opening from an old `members.json`. Each such message counts as an opening.
  const openedSequence = openingId === 0 ? logSequence : message.openedSequence;
  return { ...message, id: id.toString('hex'), openedSequence };
}

const verdictOf = {
  accepted: DirectoryVerdict.ACCEPTED,
  outdated: DirectoryVerdict.OUTDATED,
} as const;

/** @param judgement undefined if no directory was shown, or if it could not be remembered */
export function fromJudgement(
  judgement: Judgement | undefined,
): Pick<PingResponse, 'verdict' | 'remembered' | 'replaced' | 'confirmed' | 'rules'> {
  return {
    verdict: judgement === undefined ? DirectoryVerdict.UNSPECIFIED : verdictOf[judgement.verdict],
    remembered: judgement?.remembered.map(fromDirectory) ?? [],
    replaced: judgement?.replaced?.map(fromDirectory) ?? [],
    confirmed: judgement?.confirmed ?? false,
    rules: rulesKnown,
  };
}

export function toJudgedAnswer(response: PingResponse): JudgedAnswer {
  const { verdict, remembered, replaced, confirmed, heartbeat } = response;
  return {
    verdict: toVerdict(verdict),
    remembered: remembered.map(toDirectory),
    replaced: replaced.map(toDirectory),
    confirmed,
    counts: heartbeat?.isAdmitted === true,
    memoryBytesMax: heartbeat?.memoryBytesMax || undefined,
  };
}

function toVerdict(verdict: DirectoryVerdict): JudgedAnswer['verdict'] {
  if (verdict === DirectoryVerdict.ACCEPTED) return 'accepted';
  return verdict === DirectoryVerdict.OUTDATED ? 'outdated' : undefined;
}
