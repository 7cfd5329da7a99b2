/**
 * Runs the code of `kv import` under faults, and checks that each key ends with its last line, and that a
 * held lock is spared.
 */
import type { RecordLine } from '@kv/cli-core';
import { isKvError, isLockEntry, type KeyValueEntry, type KvClient } from '@kv/client';
import { createSeededRandom } from '@kv/testing';

import { connectClient, type ConnectPorts } from '../machines/connect-client.js';
import type { SimulatedCluster } from '../machines/simulated-cluster.js';
import { importedPrefix, type Plan, type PlannedImport } from '../plan/plan.js';
import { epochMs } from '../world/simulated-clock.js';
import { surveyMs } from './draw-imports.js';
import type { Importer } from './load-importer.adapter.js';

interface ImportsRun extends ConnectPorts, Pick<SimulatedCluster, 'clients' | 'evidence'> {
  readonly importer: Importer;
}

type BinaryClient = KvClient<'binary', 'binary'>;
type Entry = KeyValueEntry<Uint8Array, Uint8Array>;

/**
 * Holds for each key the lines that may be its last: the last one that was imported, and later ones that
 * failed.
 */
type Candidates = Map<string, RecordLine[]>;

const lockKey = `${importedPrefix}lock`;

/** Locks and values outlast every run. */
const lifetimeMs = 3_600_000;

/** No delay may move an expiry date further than this. */
const expiryMovedMsMax = 400;

/** The reader of the input pauses after this many lines. */
const linesPerRead = 64;

/**
 * Starts the imports of a plan at their times. Call `finish` after the faults have stopped, and `judge` after
 * the liveness phase.
 */
export async function runImports(plan: Plan, run: ImportsRun) {
  const { imports = [], seed, safetyMs } = plan;
  // An import has a client of its own, on the machine of a planned one, whose faults it shares.
  const connect = (machine: number, number: number): BinaryClient =>
    connectClient({ seed, number, process: run.clients[machine]!.process }, run, {
      keyEncoding: 'binary',
      valueEncoding: 'binary',
    });
  const holder = connect(0, 0);
  await holder.lock(lockKey, { ttlMs: lifetimeMs, timeoutMs: 30_000 });
  const candidates: Candidates = new Map();
  const running = imports
    .filter(({ atMs }) => atMs < safetyMs)
    .map(async (planned, index) => {
      await run.world.sleep(planned.atMs);
      const client = connect(planned.client, 1 + index);
      await runImport(planned, { client, candidates }, run).finally(() => client.close());
    });
  return {
    finish: () => Promise.all(running),
    judge: () => judge(holder, candidates, run).finally(() => holder.close()),
  };
}

async function runImport(
  planned: PlannedImport,
  { client, candidates }: { readonly client: BinaryClient; readonly candidates: Candidates },
  { importer, world }: ImportsRun,
): Promise<void> {
  const { signal } = new AbortController();
  const io = { nowMs: () => Math.floor(epochMs + world.nowMs), sleep: (ms: number) => world.sleep(ms) };
  const lines = linesOf(planned, io.nowMs());
  const begun: RecordLine[] = [];
  const failed = new Set<RecordLine>();
  const read = async (store: (record: RecordLine, place: RecordLine) => unknown): Promise<void> => {
    for (const line of lines) {
      if (begun.length % linesPerRead === 0) await world.sleep(planned.readMs);
      const storing = store(line, line);
      begun.push(line);
      if (storing !== undefined) await (storing as Promise<void>);
    }
  };
  // These imports are short, so without a head start of the survey they would read most keys, and send few
  // groups.
  const locks = new importer.LockSurvey({ client, signal }, 0);
  locks.mayBeLock(lines[0]!.key, io.nowMs());
  await world.sleep(surveyMs);
  const counts = { imported: 0, failed: 0, skipped: 0 };
  await importer
    .importRecords<RecordLine>(read, counts, {
      ...planned,
      client,
      io,
      signal,
      deadlineMs: 10_000,
      consistency: 'quorum',
      locks,
      nameOf: ({ key }) => textOf(key),
      onHeld: () => Promise.resolve(),
      onFailed: (_, line) => Promise.resolve(void failed.add(line)),
    })
    .catch((error: unknown) => {
      // An import stops if the cluster is away for the whole deadline.
      if (!isKvError(error) || error.code !== 'unavailable') throw error;
    });
  world.trace.line(world.nowMs, 'import', () => `${planned.seed} ends with ${JSON.stringify(counts)}`);
  for (const line of begun) {
    const key = textOf(line.key);
    const earlier = candidates.get(key) ?? [{ ...line, value: undefined }];
    if (key !== lockKey) candidates.set(key, failed.has(line) ? [...earlier, line] : [line]);
  }
}

/**
 * The keys recur in turn, and now and then sooner. Each value is unique. Some lines delete their key, some
 * expire, and some have the key of the lock.
 */
function linesOf({ seed, lines, linesPerKey }: PlannedImport, nowMs: number): RecordLine[] {
  const random = createSeededRandom(seed);
  const keys = Math.ceil(lines / linesPerKey);
  return Array.from({ length: lines }, (_, index) => {
    const own = `${importedPrefix}${seed}:${random.float() < 0.03 ? random.below(keys) : index % keys}`;
    return {
      key: Buffer.from(random.float() < 0.01 ? lockKey : own),
      value: random.float() < 0.03 ? undefined : Buffer.from(`line ${index + 1}`),
      expiresAtMs: random.float() < 0.1 ? nowMs + lifetimeMs : undefined,
    };
  });
}

async function judge(client: BinaryClient, candidates: Candidates, { evidence }: ImportsRun): Promise<void> {
  const stored = new Map<string, Entry>();
  for await (const entry of client.scan({ prefix: importedPrefix, consistency: 'all' }))
    stored.set(textOf(entry.key), entry);
  const lock = stored.get(lockKey);
  if (lock === undefined || !isLockEntry(lock))
    evidence.object('fencing', lockKey, 'an import has replaced a lock that is held');
  for (const [key, lines] of candidates) {
    const entry = stored.get(key);
    const line = lines.find(({ value }) => textOf(value) === textOf(entry?.value));
    if (line === undefined) {
      const expected = lines.map(({ value }) => textOf(value)).join(' or ');
      evidence.object(
        'later-wins',
        key,
        `after an import it holds ${textOf(entry?.value)}, and not ${expected}`,
      );
    } else if (entry !== undefined) {
      const movedMs = Math.abs((entry.expiresAtMs ?? 0) - (line.expiresAtMs ?? 0));
      if (movedMs > expiryMovedMsMax + evidence.expiryToleranceMs)
        evidence.object('expiry', key, `an import has moved its expiry by ${movedMs} ms`);
    }
  }
}

function textOf(bytes: Uint8Array | undefined): string {
  return bytes === undefined ? 'nothing' : Buffer.from(bytes).toString();
}
