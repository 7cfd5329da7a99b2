/** Answers the commands of a wave that only reads, such as one MGET, from one atomic read of the cluster. */
import type { AtomicEntry } from '@kv/client';

import { outcomeOf } from '../commands/joint.js';
import { type KeyStep, nameOf, type Step, usesOfAll } from '../commands/step.js';
import { pipelinedBytesMax } from '../limits.js';
import { type Reply, sizeOf } from '../resp/reply.js';
import { type Entry, unfetchedEntry } from '../values/value.js';
import type { BatchPorts } from './batch.js';
import { noRoom } from './failures.js';
import { timeoutMsUntil } from './job.js';
import { type StepResult, tooLarge, type Wave, WaveFailure, type WaveResults } from './wave.js';

/** A key is read once, however many steps name it. */
interface Cell {
  readonly key: Buffer;
  needsValue: boolean;
  entry: Entry | undefined;
}

/** Each step of the wave must only read, and have one key. @throws KvError, BusyError, WaveFailure */
export async function readWave(wave: Wave, ports: BatchPorts): Promise<WaveResults> {
  const { clock, offset } = ports;
  const entries = await readEntries(wave, ports);
  const nowMs = clock.nowMs();
  const results: StepResult[][] = [];
  let next = 0;
  let bytes = 0;
  let last: Reply = null;
  for (const { steps } of wave.plans) {
    // No reply is sent before the wave ends. So the commands whose replies would not fit into a pipeline are left for the next wave.
    if (bytes > pipelinedBytesMax) break;
    const resultOf = (step: Step): StepResult => {
      const entry = offset.moved(entries[next++]);
      const { reply } = outcomeOf(step, entry, nowMs)!;
      if (reply !== last) bytes += sizeOf(reply);
      last = reply;
      return { reply, hasFoundKey: entry !== undefined };
    };
    results.push(steps.map(resultOf));
  }
  return results;
}

/** Returns the entry of each step, with its expiry by the cluster's clock. */
async function readEntries(wave: Wave, ports: BatchPorts): Promise<(Entry | undefined)[]> {
  const { client, clock, kept, offset } = ports;
  const timeLeftMs = (): number => timeoutMsUntil(wave.turn.deadlineMs, clock.monotonicMs());
  const cellsByName = new Map<string, Cell>();
  const cellsOfSteps = (usesOfAll(wave.plans) as KeyStep[]).map(({ key, ignoresValue }) => {
    const cell = cellsByName.getOrInsert(nameOf(key), { key, needsValue: false, entry: undefined });
    cell.needsValue ||= ignoresValue !== true;
    return cell;
  });
  const cells = [...cellsByName.values()];
  const copies = cells.map(({ key }) => kept.largeCopyOf(key));
  const found = await client.getAtomic(
    cells.map(({ key }) => key),
    {
      timeoutMs: timeLeftMs(),
      omitValues: cells.map(({ needsValue }, index) => !needsValue || copies[index]?.version),
      onPart: partCounter(wave),
      // Several commands are split instead. One command cannot be, and a session store reads all its busy sessions with one MGET.
      mayChange: wave.plans.length === 1 ? hasExpiry : undefined,
    },
  );
  for (const [index, cell] of cells.entries()) {
    const entry = found[index];
    if (entry === undefined) continue;
    if (!cell.needsValue) cell.entry = unfetchedEntry(entry);
    else if (entry.value === undefined) cell.entry = { ...entry, value: copies[index]!.bytes };
    else cell.entry = kept.share(cell.key, entry as Entry);
  }
  if (!cells.every(({ entry }) => offset.canMove(entry))) await offset.learn(client, timeLeftMs);
  return cellsOfSteps.map(({ entry }) => entry);
}

/** Counts the memory of a read that needs several parts. Like any large command, such a read does not time out while it makes progress. */
function partCounter(wave: Wave): (addedBytes: number) => void {
  let bytes = 0;
  return (addedBytes) => {
    bytes += addedBytes;
    if (wave.plans.length > 1 && bytes > pipelinedBytesMax) throw tooLarge(bytes, pipelinedBytesMax);
    if (!wave.hold(addedBytes)) throw new WaveFailure(noRoom);
    wave.renew();
  };
}

function hasExpiry({ expiresAtMs }: AtomicEntry<unknown>): boolean {
  return expiresAtMs !== undefined;
}
