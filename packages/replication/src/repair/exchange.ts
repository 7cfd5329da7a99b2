import { hashesOfPartition, type RecordView } from '@kv/storage';

import {
  comparedRecordsMax,
  fetchedRecordsMax,
  recordsPerLeaf,
  scanPageBytesMax,
  scanPageRecordsMax,
} from '../limits.js';
import type { ReplicaChannel } from '../messages/channel.js';
import type { ReadAnswer } from '../messages/replies.js';
import { type Evidence, evidenceOf } from '../purge/evidence.js';
import { anyTime, type Background } from './background.js';
import { comparePages, type CopyPage } from './compare-pages.js';
import { leafSums, reconcile } from './leaves.js';
import { bytesOf, fetchPage, nextAfter, type PagePlace, takeIn } from './pages.js';

export interface ExchangeOptions {
  readonly partition: number;
  readonly member: number;
  readonly replica: ReplicaChannel;
  /** False: it is given up. */
  isWanted(): boolean;
  /** Records taken from the other copy, and sent to it. */
  readonly counters: { kept: number; sent: number };
}

/** Makes this copy of a partition and another member's alike, at the background's pace. Steps return false when they give up. */
export class Exchange {
  readonly #background: Background;
  readonly #options: ExchangeOptions;

  constructor(background: Background, options: ExchangeOptions) {
    this.#background = background;
    this.#options = options;
  }

  /** @returns false if it was given up halfway; what was exchanged stays */
  run(): Promise<boolean> {
    return this.#background.membership.areRulesShared() ? this.#byLeaves() : this.#byPages();
  }

  /** Moves what differs, and little else. */
  async #byLeaves(): Promise<boolean> {
    const { engine, timeoutMs } = this.#background;
    const { partition, replica } = this.#options;
    for (let range = hashesOfPartition(partition, engine.partitions); range.first <= range.last;) {
      if (!this.#options.isWanted()) return false;
      const evidence = this.#ownEvidence();
      const { records, rest } = engine.readHashes(range, comparedRecordsMax);
      const sums = leafSums(records, 1 + Math.floor(records.length / recordsPerLeaf));
      const theirs = await replica.compare({
        first: range.first,
        last: rest.first - 1,
        sums,
        deadlineMs: timeoutMs,
      });
      if (theirs.kind === 'refused') return this.#byPages();
      const { fetch, send } = reconcile(theirs, records, sums.length);
      const moved = await Promise.all([this.#fetch(fetch), this.#send(send, evidence)]);
      if (moved.includes(false)) return false;
      range = rest;
    }
    return true;
  }

  /** Reads the other copy whole: where this one lacks most of it, and beside members that know no leaves. */
  async #byPages(): Promise<boolean> {
    const { partition, member } = this.#options;
    let after: Uint8Array | undefined;
    do {
      const place = { partition, member, after };
      const theirs = await fetchPage(this.#background, place, () => this.#options.isWanted());
      if (theirs === undefined) return false;
      const more = nextAfter(theirs) !== undefined;
      const { keep, send, next } = comparePages(
        { records: theirs.records, more },
        ownPage(this.#background, place),
      );
      const isKept = this.#keep(keep, evidenceOf(member, theirs));
      if (!(await this.#send(send, this.#ownEvidence())) || !isKept) return false;
      after = next;
    } while (after !== undefined);
    return true;
  }

  async #fetch(keys: readonly Uint8Array[]): Promise<boolean> {
    for (let first = 0; first < keys.length; first += fetchedRecordsMax) {
      const isKept = await this.#background.pacer.run(async () => {
        const answers = await this.#read(keys.slice(first, first + fetchedRecordsMax));
        const found = answers.filter((answer) => answer.kind === 'found');
        const records = found.map(({ record }) => record);
        const result =
          found[0] !== undefined && this.#keep(records, evidenceOf(this.#options.member, found[0]));
        return { bytes: bytesOf(records), result };
      });
      if (!isKept) return false;
    }
    return true;
  }

  #read(keys: readonly Uint8Array[]): Promise<ReadAnswer[]> {
    const { clock, timeoutMs } = this.#background;
    const deadlineAtMs = clock.monotonicMs() + timeoutMs;
    return new Promise((resolve) => {
      this.#options.replica.read(
        { keys, at: anyTime, wantValues: true, deadlineAtMs, isAlone: true },
        {
          onAnswers: (_from, answers, first) =>
            resolve(keys.map((_, index) => answers.answerAt(first + index))),
        },
      );
    });
  }

  #keep(records: readonly RecordView[], evidence: Evidence): boolean {
    if (!this.#options.isWanted() || !takeIn(this.#background, records, evidence)) return false;
    this.#options.counters.kept += records.length;
    return true;
  }

  async #send(records: readonly RecordView[], evidence: Evidence): Promise<boolean> {
    const { engine, pacer, timeoutMs } = this.#background;
    const { replica, counters } = this.#options;
    // Rule 7: what is shown to another is durable here.
    if (records.length > 0) await engine.durable(engine.appended);
    for (let first = 0; first < records.length;) {
      const page = firstPage(records.slice(first)).records;
      const replies = await pacer.run(async () => ({
        bytes: bytesOf(page),
        result: await Promise.all(
          page.map(({ bytes: record }) =>
            replica.repair({ record, evidence, timeoutMs, isBackground: true }),
          ),
        ),
      }));
      if (replies.some(({ kind }) => kind === 'refused' || kind === 'below-floor')) return false;
      counters.sent += page.length;
      first += page.length;
    }
    return true;
  }

  /** Of records that are looked at in this turn. */
  #ownEvidence(): Evidence {
    const { engine, placement } = this.#background;
    const sources = [{ member: placement.self, incarnation: engine.incarnation }];
    return { purgeFloor: engine.purging.durableFloor, sources };
  }
}

function ownPage({ engine }: Background, { partition, after }: PagePlace): CopyPage {
  return firstPage(recordsOf(engine.scanPartition(partition, { after })));
}

function* recordsOf(stored: Iterable<{ readonly record: RecordView }>): Iterable<RecordView> {
  for (const { record } of stored) yield record;
}

function firstPage(all: Iterable<RecordView>): CopyPage {
  const records: RecordView[] = [];
  let bytes = 0;
  for (const record of all) {
    bytes += record.bytes.length;
    if (records.length === scanPageRecordsMax || (records.length > 0 && bytes > scanPageBytesMax)) {
      return { records, more: true };
    }
    records.push(record);
  }
  return { records, more: false };
}
