import { valueBytesMax } from '../limits.js';
import type { ReplicaChannel } from '../messages/channel.js';
import type { Evidence } from '../messages/replies.js';
import type { ReadyOptions } from '../options.js';
import type { Repair } from '../quorum/evidence.js';
import type { Counters } from '../replica/counters.js';

interface Surroundings {
  readonly counters: Counters;
  readonly options: ReadyOptions;
  readonly replica: (member: number) => ReplicaChannel | undefined;
}

/** Sends the records that reads found missing, and waits for nothing. */
export class ReadRepair {
  readonly #context: Surroundings;
  /** These bytes are bounded, so that dead replicas cannot fill the memory. */
  #bytesInFlight = 0;

  constructor(context: Surroundings) {
    this.#context = context;
  }

  /**
   * Sends the record to these members if there is room. Otherwise the repair is dropped, and a later read finds the
   * same difference.
   */
  repair({ record: { bytes }, evidence, to }: Repair): void {
    const { counters, options } = this.#context;
    // The record of the largest value exceeds the default bound, and would otherwise never be repaired.
    const countedBytes = Math.min(bytes.length, valueBytesMax);
    for (const member of to) {
      if (this.#bytesInFlight + countedBytes > options.repairBytesMax) {
        counters.repairsDropped += 1;
        continue;
      }
      this.#bytesInFlight += countedBytes;
      counters.repairsSent += 1;
      void this.#send(bytes, evidence, member).then((done) => {
        this.#bytesInFlight -= countedBytes;
        if (done) counters.repairsDone += 1;
        else counters.repairsFailed += 1;
      });
    }
  }

  /** Never rejects, because a later read makes up for a repair that failed. */
  async #send(record: Uint8Array, evidence: Evidence, member: number): Promise<boolean> {
    try {
      const request = {
        record,
        evidence,
        timeoutMs: this.#context.options.requestTimeoutMs,
        isBackground: false,
      };
      const reply = await this.#context.replica(member)?.repair(request);
      return reply !== undefined && reply.kind !== 'refused' && reply.kind !== 'below-floor';
    } catch {
      return false;
    }
  }
}
