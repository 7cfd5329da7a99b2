/**
 * Judges whether one order of all operations on all keys explains a history, respects real time, and lets the versions of each key rise.
 * It knows only what clients were told.
 *
 * Versions order the writes of a key, and a value names its write. That gives most edges of a graph, which must have no cycle (Adya, "Weak
 * Consistency", 1999). An absence, and a write whose version nobody has seen, lie in some _gap_ between two known versions. Gaps that would
 * close a cycle are struck out until nothing changes. So every report is a violation, but one that needs a search among gaps is missed.
 */
import type { Version } from '../basic-types.js';
import { compareVersions } from '../version-order.js';
import { Precedence } from './precedence.js';
import type { SerialOperation, SerialRead, SerialWrite } from './serial-history.js';

export interface SerialOptions {
  /** The clocks may let an entry expire this much too early or too late. */
  readonly toleranceMs: number;
}

/** A write that was given up gets no version later than this after its client has stopped waiting. */
const abandonedMsMax = 3_000;

interface Written {
  readonly operation: SerialOperation;
  readonly write: SerialWrite;
}

/** A version of a key that has taken effect. */
interface Known extends Written {
  readonly version: Version;
  readonly node: number;
  readonly readers: number[];
  /** These readers may show the entry although others have seen it expire. */
  readonly lateReaders: number[];
}

/** An absence that an operation saw, or a write of it whose version is not known. Gap `i` lies before the key's known version `i`. */
interface Unplaced {
  readonly operation: SerialOperation;
  readonly key: string;
  gaps: readonly number[];
}

/** Returns a sentence for each violation that it finds. */
export function checkSerialOrder(history: readonly SerialOperation[], options: SerialOptions): string[] {
  return new SerialOrder(history, options).judge();
}

class SerialOrder {
  readonly #history: readonly SerialOperation[];
  readonly #toleranceMs: number;
  readonly #violations: string[] = [];
  readonly #graph = new Precedence();
  /** The operations that are known to have taken effect. */
  readonly #nodes = new Map<SerialOperation, number>();
  readonly #names = new Map<number, string>();
  readonly #writesByKey = new Map<string, Written[]>();
  readonly #putsByValue = new Map<string, Written>();
  /** The known versions of each key. They are sorted once all are found. */
  readonly #known = new Map<string, Known[]>();

  constructor(history: readonly SerialOperation[], { toleranceMs }: SerialOptions) {
    this.#history = history;
    this.#toleranceMs = toleranceMs;
    for (const operation of history) {
      for (const write of operation.writes) {
        listAt(this.#writesByKey, write.key).push({ operation, write });
        if (write.value !== undefined)
          this.#putsByValue.set(`${write.key} ${write.value}`, { operation, write });
      }
    }
  }

  judge(): string[] {
    for (const operation of this.#history) {
      if (operation.kind === 'weak') this.#judgeWeakRead(operation);
      else if (operation.outcome === 'ok') this.#nodeOf(operation);
    }
    // A read may show that an operation with an unknown outcome has taken effect. That adds a node, whose reads then count too.
    for (const [operation, node] of this.#nodes) {
      for (const write of operation.writes)
        if (write.version !== undefined) this.#knownAs({ operation, write }, write.version);
      for (const read of operation.reads) {
        const source = this.#sourceOf(read, operation);
        const mayBeStale = operation.lateMs !== undefined && source?.write.ttlMs !== 0;
        (mayBeStale ? source?.lateReaders : source?.readers)?.push(node);
      }
    }
    this.#orderVersions();
    this.#orderByTime();
    for (const operation of this.#nodes.keys()) this.#judgePrevious(operation);
    for (const operation of this.#history) this.#judgeRefusal(operation);
    this.#place([...this.#nodes.keys()].flatMap((operation) => this.#unplacedOf(operation)));
    return this.#violations;
  }

  #nodeOf(operation: SerialOperation): number {
    const node = this.#nodes.get(operation) ?? this.#addNode(operation.name);
    this.#nodes.set(operation, node);
    return node;
  }

  #addNode(name: string): number {
    const node = this.#graph.addNode();
    this.#names.set(node, name);
    return node;
  }

  /** A read at ONE may show what a single replica holds, but never a write of a transaction that was not committed. */
  #judgeWeakRead({ name, reads }: SerialOperation): void {
    for (const { key, entry } of reads) {
      if (entry === undefined) continue;
      const writer = this.#putsByValue.get(`${key} ${entry.value}`)?.operation;
      if (writer === undefined || (writer.outcome === 'not-applied' && writer.writes.length > 1))
        this.#violations.push(`${name} shows a value of ${key} that was never committed`);
    }
  }

  #sourceOf(
    { key, entry }: SerialRead,
    { name, beganMs, endedMs, lateMs = 0 }: SerialOperation,
  ): Known | undefined {
    if (entry === undefined) return undefined;
    const written = this.#putsByValue.get(`${key} ${entry.value}`);
    if (
      written === undefined ||
      written.operation.outcome === 'not-applied' ||
      written.operation.beganMs > endedMs
    ) {
      this.#violations.push(
        `${name} finds a value of ${key} that was not written: ${entry.value.slice(0, 40)}`,
      );
      return undefined;
    }
    const { operation: writer, write } = written;
    if (
      write.ttlMs > 0 &&
      writer.outcome === 'ok' &&
      beganMs > writer.endedMs + write.ttlMs + this.#toleranceMs + lateMs
    )
      this.#violations.push(`${name} finds the value of ${writer.name} on ${key}, which has expired`);
    return this.#knownAs(written, entry.version);
  }

  #knownAs(written: Written, version: Version): Known {
    const { operation, write } = written;
    const versions = listAt(this.#known, write.key);
    const same = versions.find(
      (each) => each.write === write && compareVersions(each.version, version) === 0,
    );
    if (same !== undefined) return same;
    const isPlain = operation.kind === 'plain';
    if (!isPlain && versions.some((each) => each.write === write))
      this.#violations.push(`${operation.name} has two versions on ${write.key}`);
    // A round of a plain write that was not acknowledged is ordered by its version alone.
    const isRound = isPlain && (write.version === undefined || compareVersions(write.version, version) !== 0);
    const node = isRound ? this.#addNode(`a round of ${operation.name}`) : this.#nodeOf(operation);
    versions.push({ ...written, version, node, readers: [], lateReaders: [] });
    return versions.at(-1)!;
  }

  #orderVersions(): void {
    for (const versions of this.#known.values()) {
      versions.sort((a, b) => compareVersions(a.version, b.version));
      for (const [index, { node, readers, lateReaders }] of versions.entries()) {
        for (const reader of [...readers, ...lateReaders]) this.#graph.add(node, reader);
        for (const earlier of [node, ...readers, ...lateReaders])
          this.#graph.add(earlier, versions[index + 1]?.node);
      }
    }
  }

  /** A chain of moments stands in for an edge from each operation to all that began after its end. */
  #orderByTime(): void {
    const events = [...this.#nodes].flatMap(([{ beganMs, endedMs, outcome }, node]) => [
      { atMs: beganMs, node, isEnd: false },
      ...(outcome === 'ok' ? [{ atMs: endedMs, node, isEnd: true }] : []),
    ]);
    let moment: number | undefined;
    for (const { node, isEnd } of events.sort(
      (a, b) => a.atMs - b.atMs || Number(a.isEnd) - Number(b.isEnd),
    )) {
      const next = isEnd ? this.#graph.addNode() : node;
      this.#graph.add(moment, next);
      this.#graph.add(node, next);
      if (isEnd) moment = next;
    }
  }

  /** A previous value must not be older than a write that was acknowledged before its put began. */
  #judgePrevious({ name, previous, writes: [own], beganMs }: SerialOperation): void {
    if (previous === undefined || own === undefined) return;
    const replaced = this.#putsByValue.get(`${own.key} ${previous}`);
    const version = replaced?.write.version;
    const isBetween = (each: Known): boolean =>
      each.write.version !== undefined &&
      each.operation.endedMs < beganMs &&
      compareVersions(each.write.version, version!) > 0;
    if (replaced === undefined || (version !== undefined && this.#known.get(own.key)!.some(isBetween)))
      this.#violations.push(
        `${name} reports a previous value that is stale or was not written: ${previous.slice(0, 40)}`,
      );
  }

  /** A version never returns. So a check of a lasting entry held if that entry was there both before the commit and after it. */
  #judgeRefusal({ name, reads, failedKeys = [], beganMs, endedMs }: SerialOperation): void {
    for (const { key, entry } of reads) {
      if (entry === undefined || !failedKeys.includes(key)) continue;
      const known = this.#known
        .get(key)
        ?.find(({ version }) => compareVersions(version, entry.version) === 0);
      if (known?.write.ttlMs !== 0) continue;
      const witnesses = [...this.#nodes]
        .filter(
          ([{ outcome }, node]) => outcome === 'ok' && (node === known.node || known.readers.includes(node)),
        )
        .map(([operation]) => operation);
      if (
        witnesses.some((each) => each.endedMs <= beganMs) &&
        witnesses.some((each) => each.beganMs > endedMs)
      )
        this.#violations.push(`${name} is refused because of its check of ${key}, which held`);
    }
  }

  #unplacedOf(operation: SerialOperation): Unplaced[] {
    const gapsOf = (key: string): number[] => [
      0,
      ...(this.#known.get(key) ?? []).map((_, index) => index + 1),
    ];
    const absences = operation.reads
      .filter(({ entry }) => entry === undefined)
      .map(({ key }) => ({ operation, key, gaps: gapsOf(key).filter(this.#mayBeAbsent(key, operation)) }));
    const unseen = operation.writes
      .filter((write) => !this.#isKnown(write))
      .map(({ key }) => ({ operation, key, gaps: gapsOf(key) }));
    return [...absences, ...unseen];
  }

  #isKnown(write: SerialWrite): boolean {
    return this.#known.get(write.key)?.some((each) => each.write === write) === true;
  }

  /** Returns a test for the gaps in which the key may be absent by the end of this operation. */
  #mayBeAbsent(key: string, { endedMs, outcome }: SerialOperation): (gap: number) => boolean {
    const slackMs = abandonedMsMax + this.#toleranceMs;
    const byMs = outcome === 'ok' ? endedMs : endedMs + slackMs;
    const removes = ({ operation: { beganMs }, write: { value, ttlMs } }: Written): boolean =>
      value === undefined ? beganMs <= byMs : ttlMs > 0 && beganMs + ttlMs - this.#toleranceMs <= byMs;
    const hidden = (this.#writesByKey.get(key) ?? []).filter(
      (each) =>
        each.operation.outcome !== 'not-applied' &&
        (each.operation.kind === 'plain' || each.write.version === undefined) &&
        removes(each),
    );
    return (gap) => {
      const before = this.#known.get(key)?.[gap - 1];
      if (before === undefined || removes(before)) return true;
      return hidden.some(
        ({ operation, write: { version } }) =>
          before.operation.beganMs <= operation.endedMs + slackMs &&
          (version === undefined || compareVersions(before.version, version) < 0),
      );
    };
  }

  #place(unplaced: readonly Unplaced[]): void {
    for (let hasLearnt = true; hasLearnt;) {
      const cycle = this.#graph.close()?.flatMap((node) => this.#names.get(node) ?? []);
      if (cycle !== undefined)
        this.#violations.push(`no serial order: each of these must precede the next: ${cycle.join('; ')}`);
      hasLearnt = false;
      for (const each of cycle === undefined ? unplaced : []) hasLearnt = this.#narrow(each) || hasLearnt;
      if (this.#violations.length > 0) return;
    }
  }

  /** Strikes out the gaps that would close a cycle, and returns whether the remaining ones tell something new. */
  #narrow(unplaced: Unplaced): boolean {
    const { operation, key } = unplaced;
    const graph = this.#graph;
    const node = this.#nodes.get(operation)!;
    const versions = this.#known.get(key) ?? [];
    const earlierThan = (gap: number): number[] =>
      gap === 0 ? [] : [versions[gap - 1]!.node, ...versions[gap - 1]!.readers];
    const gaps = unplaced.gaps.filter(
      (gap) =>
        versions[gap - 1]?.node !== node &&
        !graph.leads(versions[gap]?.node, node) &&
        !earlierThan(gap).some((other) => graph.leads(node, other)),
    );
    unplaced.gaps = gaps;
    if (gaps.length === 0) {
      this.#violations.push(
        `no serial order: what ${operation.name} found or wrote on ${key} fits between no two of its versions`,
      );
      return false;
    }
    const learnt = earlierThan(gaps[0]!).map((other) => graph.add(other, node));
    return [...learnt, graph.add(node, versions[gaps.at(-1)!]?.node)].includes(true);
  }
}

function listAt<Item>(lists: Map<string, Item[]>, key: string): Item[] {
  if (!lists.has(key)) lists.set(key, []);
  return lists.get(key)!;
}
