/**
 * The successor of a view is decided once, by single-decree Paxos among its voters (rule *Voters*; Lamport, "Paxos
 * Made Simple", 2001). Each epoch is an instance of its own. The caller must make a voter's state durable
 * before it answers.
 */
import type { ViewDecisions } from './decisions.js';
import { majorityOf } from './layout.js';
import type { View } from './view.js';

/** A voter's state. */
export interface Votes {
  readonly promised: number;
  /** The ballot in which `accepted` was accepted, or 0. */
  readonly ballot: number;
  readonly accepted?: View | undefined;
}

export const noVotes: Votes = { promised: 0, ballot: 0 };

/** A proposer's request. Without a value it asks for a promise, and with one for acceptance. */
export interface Ballot {
  readonly ballot: number;
  readonly value?: View | undefined;
}

/**
 * Returns the voter's next state, or undefined if it refuses. A ballot is promised only once, so a proposer
 * that forgot it cannot use it again.
 */
export function vote(votes: Votes, { ballot, value }: Ballot): Votes | undefined {
  if (value === undefined) return ballot > votes.promised ? { ...votes, promised: ballot } : undefined;
  return ballot >= votes.promised ? { promised: ballot, ballot, accepted: value } : undefined;
}

/** The highest promise, and the value of the highest ballot. */
export function mergedVotes(all: readonly Votes[]): Votes {
  const newest = all.reduce((best, votes) => (votes.ballot > best.ballot ? votes : best), noVotes);
  return { ...newest, promised: Math.max(0, ...all.map(({ promised }) => promised)) };
}

/**
 * Returns whether a voter that may have lost its votes has heard enough of the others to vote
 * again, as in the rule *Suspects*.
 */
export function areVotesRebuilt(
  voters: readonly number[],
  self: number,
  heard: ReadonlyMap<number, { readonly areVotesWhole: boolean }>,
): boolean {
  const others = voters.filter((member) => member !== self);
  const whole = others.filter((member) => heard.get(member)?.areVotesWhole === true);
  return whole.length > voters.length - majorityOf(voters) || others.every((member) => heard.has(member));
}

/** Returns a ballot above `highest` that no other member can use. */
export function ballotAbove(highest: number, member: number): number {
  return (Math.floor(highest / 2 ** 16) + 1) * 2 ** 16 + member;
}

export interface Vote {
  readonly isGranted: boolean;
  readonly votes: Votes;
}

export interface ProposerPorts<Reply extends Vote> {
  /** Rejects if the voter does not answer, or abstains. */
  ask(voter: number, ballot: Ballot): Promise<Reply>;
  /** Returns false if other replies show that this voter has since lost its disk (rule *Incarnations*). */
  counts(voter: number, reply: Reply): boolean;
  readonly decisions: Pick<ViewDecisions, 'electorates' | 'proposal'>;
}

/**
 * Runs one round of Paxos. Returns the decided successor, which may be another proposer's, or undefined if
 * the outcome is unknown.
 */
export async function propose<Reply extends Vote>(
  view: View,
  { ballot, value: own }: { readonly ballot: number; readonly value: View },
  ports: ProposerPorts<Reply>,
): Promise<View | undefined> {
  const electorates = ports.decisions.electorates(view);
  const promises = await poll(electorates, { ballot }, ports);
  if (promises === undefined) return undefined;
  const value = ports.decisions.proposal(own, mergedVotes(promises).accepted);
  return (await poll(electorates, { ballot, value }, ports)) && value;
}

/**
 * Resolves to the states of the voters that granted the ballot as soon as they are a majority, or to
 * undefined if they never are.
 */
function poll<Reply extends Vote>(
  electorates: readonly (readonly number[])[],
  ballot: Ballot,
  ports: ProposerPorts<Reply>,
): Promise<Votes[] | undefined> {
  const granted = new Map<number, Reply>();
  const hasMajority = (voters: readonly number[]): boolean =>
    voters.filter((voter) => granted.has(voter)).length >= majorityOf(voters);
  return new Promise((resolve) => {
    const asked = [...new Set(electorates.flat())].map(async (voter) => {
      const reply = await ports.ask(voter, ballot);
      if (reply.isGranted) granted.set(voter, reply);
      for (const [other, earlier] of granted) if (!ports.counts(other, earlier)) granted.delete(other);
      if (electorates.every(hasMajority)) resolve([...granted.values()].map(({ votes }) => votes));
    });
    void Promise.allSettled(asked).then(() => resolve(undefined));
  });
}
