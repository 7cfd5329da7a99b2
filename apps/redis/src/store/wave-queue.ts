/**
 * Lets the waves of different connections take turns on their keys, because their commits would conflict. A wave waits for each earlier
 * one that writes a key of it, or reads a key that it writes. The waves that have waited then share one commit.
 */
import { hints, keyNameOf, usesOfAll } from '../commands/step.js';
import { waveBytesMax, waveKeysMax, waveWaitShare } from '../limits.js';
import type { ResolvedPorts } from '../ports.js';
import { isUnknown } from './failures.js';
import { type Wave, type WaveCommands, WaveFailure, type WaveResults } from './wave.js';

type WaveEnd = WaveResults | WaveFailure;

interface QueuedWave {
  readonly wave: Wave;
  /** Says for each declared key whether the wave may write it. */
  readonly keys: ReadonlyMap<string, boolean>;
  readonly end: (end: WaveEnd) => void;
  mayShare: boolean;
  cancelTimer: (() => void) | undefined;
}

export class WaveQueue {
  readonly #ports: Pick<ResolvedPorts, 'clock' | 'timers'>;
  readonly #commit: (commands: WaveCommands) => Promise<WaveEnd>;
  readonly #waiting = new Set<QueuedWave>();
  readonly #runningKeys = new KeyUses();
  #waitingKeys = new KeyUses();

  constructor(
    ports: Pick<ResolvedPorts, 'clock' | 'timers'>,
    commit: (commands: WaveCommands) => Promise<WaveEnd>,
  ) {
    this.#ports = ports;
    this.#commit = commit;
  }

  run(wave: Wave): Promise<WaveEnd> {
    const keys = new Map<string, boolean>();
    for (const use of usesOfAll(wave.plans)) {
      const name = keyNameOf(use);
      keys.set(name, use.hint !== hints.reads || keys.get(name) === true);
    }
    return new Promise((end) => this.#add({ wave, keys, end, mayShare: true, cancelTimer: undefined }));
  }

  /** The wait is limited, because an earlier wave may be stuck on a key that this one does not use. */
  #add(queued: QueuedWave): void {
    if (this.#isFree(queued)) {
      void this.#carryOut([queued]);
      return;
    }
    const { clock, timers } = this.#ports;
    const waitMs = waveWaitShare * (queued.wave.turn.deadlineMs - clock.monotonicMs());
    this.#waiting.add(queued);
    this.#waitingKeys.count(queued, 1);
    queued.cancelTimer = timers.after(Math.max(0, waitMs), () => void this.#carryOut([queued]));
  }

  #isFree(queued: QueuedWave): boolean {
    return !this.#runningKeys.clashWith(queued) && !this.#waitingKeys.clashWith(queued);
  }

  async #carryOut(batch: readonly QueuedWave[]): Promise<void> {
    for (const queued of batch) {
      queued.cancelTimer?.();
      this.#waiting.delete(queued);
      this.#runningKeys.count(queued, 1);
    }
    const ended = await this.#commit(commandsOf(batch.map(({ wave }) => wave)));
    for (const queued of batch) this.#runningKeys.count(queued, -1);
    for (let next = this.#nextBatch(); next.length > 0; next = this.#nextBatch()) void this.#carryOut(next);
    let first = 0;
    for (const queued of batch) {
      const { length } = queued.wave.plans;
      if (!(ended instanceof WaveFailure)) queued.end(ended.slice(first, (first += length)));
      else if (batch.length === 1 || isUnknown(ended.reply) || ended.share === 0) queued.end(ended);
      // Only the wave that has caused a refusal should be split.
      else this.#add({ ...queued, mayShare: false });
    }
  }

  /** Returns the waves that can begin now, as far as they fit into one commit. */
  #nextBatch(): QueuedWave[] {
    const batch: QueuedWave[] = [];
    const names = new Set<string>();
    let bytes = 0;
    this.#waitingKeys = new KeyUses();
    const join = (queued: QueuedWave): boolean => {
      // The last wave may exceed the keys of a batch. Otherwise two long pipelines could never share a commit.
      const fits = names.size <= waveKeysMax && bytes + queued.wave.bytes <= waveBytesMax;
      if (batch.length > 0 && !(fits && queued.mayShare && batch[0]!.mayShare)) return false;
      batch.push(queued);
      for (const name of queued.keys.keys()) names.add(name);
      bytes += queued.wave.bytes;
      return true;
    };
    for (const queued of this.#waiting)
      if (!this.#isFree(queued) || !join(queued)) this.#waitingKeys.count(queued, 1);
    return batch;
  }
}

/** The earliest deadline holds for all. */
function commandsOf(waves: readonly Wave[]): WaveCommands {
  const turns = waves.map(({ turn }) => turn);
  return {
    plans: waves.flatMap(({ plans }) => plans),
    turn: turns.reduce((first, each) => (each.deadlineMs < first.deadlineMs ? each : first)),
  };
}

/** Counts the waves that use each key. */
class KeyUses {
  readonly #byName = new Map<string, { waves: number; writers: number }>();

  count({ keys }: QueuedWave, change: 1 | -1): void {
    for (const [name, isWritten] of keys) {
      const uses = this.#byName.get(name) ?? { waves: 0, writers: 0 };
      uses.waves += change;
      if (isWritten) uses.writers += change;
      if (uses.waves === 0) this.#byName.delete(name);
      else this.#byName.set(name, uses);
    }
  }

  clashWith({ keys }: QueuedWave): boolean {
    for (const [name, isWritten] of keys) {
      const uses = this.#byName.get(name);
      if (uses !== undefined && (isWritten || uses.writers > 0)) return true;
    }
    return false;
  }
}
