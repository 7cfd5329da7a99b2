/**
 * Tracks which rules every member knows (protocol rules 33, 36 and 57). Members of different releases run side by side during an upgrade, so a node
 * stores and sends nothing new before every member has said in a probe that it knows it.
 *
 *     level  allows                                                       is durable in
 *     1      remainders, purging, comparisons by leaves, views, leads     members.json, or an epoch above 1
 *     2      updates, watches                                             the format of the store, which older releases refuse to open
 *     3      transactions                                                 likewise
 *     4      homes, next stamps, large commits                            each peer's last statement in members.json
 *     5      values above 1 MiB                                           the format of the store, from the first such value on
 *
 * A member of an older release would ignore promises, or serve an intent as a value. So at a level with a format its requests are refused and its replies ignored.
 * Safety does not depend on homes. Their level refuses nobody, and falls again when a member states a lower one.
 */
import { type ErrorCode, KvError } from '@kv/errors';
import { majorityOf, memberNumbered, type View, type ViewMember } from '@kv/membership';
import { type Feature, ruleLevels } from '@kv/replication';
import { formatLevels, type StorageEngine } from '@kv/storage';

import { type Release, rulesKnown } from '../../messages/release.js';
import type { Logger } from '../../ports.js';
import type { MemberMemory } from './member-memory.js';

const featureNames: Record<Feature | 'largeValues', string> = {
  updates: 'conditional writes, counters, locks and watches',
  transactions: 'transactions',
  largeValues: 'values above 1 MiB',
};

/** What a peer says of itself, in a probe or in the answer to one. */
export interface RulesStatement extends Release {
  readonly epoch: number;
  /** The level of the peer's data directory. It proves that every member has said that it knows this level. */
  readonly formatLevel?: number;
  /** Whether the peer uses homes. Only the answer to a probe has this field. */
  readonly isAtFourthLevel?: boolean | undefined;
  /** The peer's `level`. Only the answer to a probe that was sent during `isAsking` has this field. */
  readonly sharedLevel?: number | undefined;
}

export interface SharedRulesOptions {
  readonly self: number;
  readonly view: () => View;
}

export interface SharedRulesPorts {
  readonly engine: Pick<StorageEngine, 'formatLevel' | 'raiseFormat'>;
  readonly memory: Pick<MemberMemory, 'rules' | 'agreeOn' | 'statedRules' | 'noteStatedRules'>;
  readonly logger: Logger;
}

export class SharedRules {
  readonly #options: SharedRulesOptions;
  readonly #ports: SharedRulesPorts;
  /** Only the last statement of each peer counts, because a peer may have been rolled back. */
  readonly #statements = new Map<number, RulesStatement>();
  /** The members whose refusal has been logged. */
  readonly #refused = new Set<number>();
  #level = 0;
  /** The `level` of each peer that has answered, while this node asks whether large values may be allowed. */
  #answers: Map<number, number> | undefined;
  #allowing: Promise<void> | undefined;

  constructor(options: SharedRulesOptions, ports: SharedRulesPorts) {
    this.#options = options;
    this.#ports = ports;
  }

  /** The lowest level among the members' last statements. Every update asks, so `agree` computes it in advance. */
  get level(): number {
    return this.#level;
  }

  /** Whether probes have to ask for the peer's `level`. */
  get isAsking(): boolean {
    return this.#answers !== undefined;
  }

  get areLargeValuesAllowed(): boolean {
    return this.#ports.engine.formatLevel >= ruleLevels.largeValues;
  }

  areViewsAllowed(): boolean {
    const { engine, memory } = this.#ports;
    return Math.max(engine.formatLevel, memory.rules) >= ruleLevels.views || this.#options.view().epoch > 1;
  }

  knowsViews(member: number): boolean {
    return this.areViewsAllowed() || (this.#statements.get(member)?.rules ?? 0) >= ruleLevels.views;
  }

  /** Records a peer's statement, and resolves once any level that it completes is durable. It never rejects. */
  hear(member: number, statement: RulesStatement): Promise<void> {
    const rules = statement.rules ?? Math.min(this.#statements.get(member)?.rules ?? 0, ruleLevels.views);
    this.#statements.set(member, { ...statement, rules });
    this.#refused.delete(member);
    if (statement.sharedLevel !== undefined) this.#answers?.set(member, statement.sharedLevel);
    this.#ports.memory.noteStatedRules(member, rules);
    if (statement.isAtFourthLevel === true) this.#presumeHomes();
    return this.agree();
  }

  /** Makes the level durable that the peers' statements prove. Never rejects: the next probe or update tries again. */
  async agree(): Promise<void> {
    const { engine, memory } = this.#ports;
    this.#updateLevel();
    const due = Object.values(formatLevels).filter(
      (level) => level > engine.formatLevel && this.#isProven(level),
    );
    if (due.length > 0) await engine.raiseFormat(Math.max(...due)).catch(() => undefined);
    if (!this.areViewsAllowed() && this.#peers().every(({ number }) => this.knowsViews(number)))
      await memory.agreeOn(ruleLevels.views).catch(() => undefined);
  }

  /** Returns why the feature is refused, or undefined if it is allowed. */
  refusalOf(feature: Feature): KvError | undefined {
    const level = ruleLevels[feature];
    if (this.#ports.engine.formatLevel >= level) return undefined;
    if (this.#isProven(level)) {
      void this.agree();
      return featureError(
        feature,
        'unavailable',
        'wait until this node has raised the format of its data directory',
      );
    }
    const unheard = this.#peers().filter(({ number }) => !this.#hasConfirmed(number, level));
    return this.#waitingFor(feature, unheard);
  }

  /**
   * Raises the format for the first large value. A member may have been rolled back since its last statement, so all are asked anew.
   *
   * @param probeAll resolves when every peer has answered a new probe, or failed to
   * @throws KvError, not applied, which names the members that stand in the way
   */
  allowLargeValues(probeAll: () => Promise<void>): Promise<void> {
    this.#allowing ??= this.#askAndAllow(probeAll).finally(() => {
      this.#allowing = undefined;
      this.#answers = undefined;
    });
    return this.#allowing;
  }

  /** Returns the members that ran a release without the feature when they were last heard. */
  olderMembers(feature: keyof typeof ruleLevels): ViewMember[] {
    return this.#peers().filter(({ number }) => {
      const statement = this.#statements.get(number);
      return statement !== undefined && !knows(statement, ruleLevels[feature]);
    });
  }

  /** Returns the error for a member whose release lacks a feature that is allowed, or undefined if that member may take part. */
  olderMemberRefusal(member: number, release: Release): KvError | undefined {
    if (knows(release, this.#ports.engine.formatLevel)) return undefined;
    const id = memberNumbered(this.#options.view(), member)?.id ?? `member ${member}`;
    // The older node passes the code on to its clients, and `unavailable` sends them to another node.
    const refusal = olderReleaseError('unavailable', id);
    if (!this.#refused.has(member)) this.#ports.logger.warn({ peer: id }, refusal.message);
    this.#refused.add(member);
    return refusal;
  }

  /** Works like `olderMemberRefusal` for a node that asks to join. The error's code ends its start. */
  olderNodeRefusal(id: string, release: Release): KvError | undefined {
    return knows(release, this.#ports.engine.formatLevel)
      ? undefined
      : olderReleaseError('unimplemented', id);
  }

  async #askAndAllow(probeAll: () => Promise<void>): Promise<void> {
    const { engine, logger } = this.#ports;
    const answers = new Map<number, number>();
    this.#answers = answers;
    await probeAll();
    if (this.areLargeValuesAllowed) return;
    const doubtful = this.#doubtfulPeers(answers);
    if (doubtful.length > 0) throw this.#waitingFor('largeValues', doubtful);
    await engine.raiseFormat(ruleLevels.largeValues);
    logger.info({}, 'values above 1 MiB are on: no member can return to a release before 0.9');
    // The members that do not own this value must refuse older releases too.
    void probeAll();
  }

  /**
   * Returns the peers that may not know large values. Silent ones count as knowing them if a majority of the
   * voters or of the members has answered, and nobody has last heard otherwise. So the loss of a node or a
   * zone does not keep the first large value out. A member that was rolled back unheard is refused later.
   */
  #doubtfulPeers(answers: ReadonlyMap<number, number>): ViewMember[] {
    const level = ruleLevels.largeValues;
    const peers = this.#peers();
    const levels = [this.#level, ...peers.flatMap(({ number }) => answers.get(number) ?? [])];
    const { self, view } = this.#options;
    const hasMajority = (group: readonly number[]): boolean =>
      group.filter((member) => member === self || answers.has(member)).length >= majorityOf(group);
    const isMajority =
      hasMajority(view().layout.voters) || hasMajority(view().members.map(({ number }) => number));
    const areSilentKnown = isMajority && Math.min(...levels) >= level;
    return peers.filter(({ number }) =>
      answers.has(number)
        ? !this.#hasConfirmed(number, level)
        : !areSilentKnown || (this.#ports.memory.statedRules(number) ?? 0) < level,
    );
  }

  #waitingFor(feature: keyof typeof featureNames, unheard: readonly ViewMember[]): KvError {
    const older = this.olderMembers(feature);
    if (older.length > 0)
      return featureError(
        feature,
        'unimplemented',
        `wait until every member is upgraded: an older release runs on ${idsOf(older)}`,
      );
    return featureError(
      feature,
      'unavailable',
      `wait until every member has told its release: start or remove ${idsOf(unheard)}`,
    );
  }

  #updateLevel(): void {
    const { memory, logger } = this.#ports;
    const hadHomes = this.#level >= ruleLevels.homes;
    if (hadHomes) this.#presumeHomes();
    const levelOf = ({ number }: ViewMember): number => memory.statedRules(number) ?? 0;
    this.#level = Math.min(rulesKnown, ...this.#peers().map(levelOf));
    const hasHomes = this.#level >= ruleLevels.homes;
    if (hasHomes === hadHomes) return;
    const older = this.#peers().filter((peer) => levelOf(peer) < ruleLevels.homes);
    if (hasHomes) logger.info({}, 'homes and large commits are on: every member knows them');
    else logger.warn({}, `homes and large commits are off: an older release runs on ${idsOf(older)}`);
  }

  /**
   * Where homes are in use, a member that this node has never heard counts as knowing them. Otherwise every join would move all
   * queues twice, and a node with a new disk would choose other queues than its peers for as long as any member is down.
   */
  #presumeHomes(): void {
    const { memory } = this.#ports;
    for (const { number } of this.#peers())
      if (memory.statedRules(number) === undefined) memory.noteStatedRules(number, ruleLevels.homes);
  }

  #isProven(level: number): boolean {
    if ([...this.#statements.values()].some(({ formatLevel = 0 }) => formatLevel >= level)) return true;
    // Only `allowLargeValues` turns large values on, so that a cluster without them can still be rolled back.
    if (level === ruleLevels.largeValues) return false;
    return this.#peers().every(({ number }) => this.#hasConfirmed(number, level));
  }

  /** A peer in a newer view may know of members that this node has not asked, so its word counts only once that view is here. */
  #hasConfirmed(member: number, level: number): boolean {
    const statement = this.#statements.get(member);
    return (
      statement !== undefined && knows(statement, level) && statement.epoch <= this.#options.view().epoch
    );
  }

  #peers(): ViewMember[] {
    const { self, view } = this.#options;
    return view().members.filter(({ number }) => number !== self);
  }
}

function knows({ rules = 0 }: Release, level: number): boolean {
  return rules >= level;
}

function featureError(feature: keyof typeof featureNames, code: ErrorCode, reason: string): KvError {
  return new KvError(code, `${featureNames[feature]} ${reason}`, { outcome: 'not-applied' });
}

function olderReleaseError(code: ErrorCode, id: string): KvError {
  return new KvError(
    code,
    `${id} runs an older release than the cluster, whose upgrade is complete and cannot be undone: upgrade ${id}`,
    { outcome: 'not-applied' },
  );
}

function idsOf(members: readonly ViewMember[]): string {
  return members.map(({ id }) => id).join(', ');
}
