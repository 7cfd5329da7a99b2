/**
 * Replaces a stream of batches that has fallen silent behind a proxy (protocol rule *Silent streams*). Checks cannot show
 * that, because the proxy may hand them to other nodes. So the stream itself is pinged, and while it does not
 * answer, spare streams are tried until one reaches a node.
 */
import { contactTimeoutMs } from '../../limits/health.js';
import { slowestLineBytesPerMs } from '../../limits/slow-lines.js';
import type { TimePorts } from '../../ports.js';
import type { ClientConnection, StreamPing } from '../../transport/transport.js';
import type { RoundTrip } from '../estimates/round-trip.js';

/**
 * A node that thaws answers both streams at about the same time. The old stream then stays, so that its
 * updates need no fence.
 */
const changeOverDelayMs = 50;

/** After this many spare streams, only requests that are still awaited lead to more. */
const sparesMax = 10;

export interface SentBatch {
  readonly sentAtMs: number;
  /** The approximate size of its message. */
  readonly bytes: number;
}

export class StreamMonitor {
  /** It is on at an address that no member has. */
  isOn = false;
  readonly #connection: ClientConnection;
  readonly #member: { readonly roundTrip: RoundTrip };
  readonly #ports: TimePorts;
  readonly #awaited = new Set<SentBatch>();
  /** Since when an answer is owed, even if its request was withdrawn. */
  #silentSinceMs: number | undefined = undefined;
  #isFollowing = false;
  #cancelSleep = (): void => undefined;

  constructor(connection: ClientConnection, member: { readonly roundTrip: RoundTrip }, ports: TimePorts) {
    this.#connection = connection;
    this.#member = member;
    this.#ports = ports;
  }

  sent(batch: SentBatch): void {
    if (!this.isOn) return;
    this.#awaited.add(batch);
    this.#silentSinceMs ??= batch.sentAtMs;
    if (!this.#isFollowing) void this.#follow();
  }

  /** Called when no request of the batch is awaited any more. */
  ended(batch: SentBatch): void {
    this.#awaited.delete(batch);
  }

  /** Called when the stream has answered or failed. */
  heard(nowMs: number): void {
    this.#silentSinceMs = this.#awaited.size > 0 ? nowMs : undefined;
  }

  close(): void {
    this.#cancelSleep();
  }

  get waitMs(): number {
    return contactTimeoutMs + 2 * this.#member.roundTrip.allowanceMs;
  }

  async #follow(): Promise<void> {
    const { clock } = this.#ports;
    this.#isFollowing = true;
    while (this.#silentSinceMs !== undefined) {
      const leftMs = this.#silentSinceMs + this.waitMs - clock.monotonicMs();
      if (leftMs >= 1) {
        await this.#sleep(leftMs);
        continue;
      }
      const ping = this.#connection.pingStream!();
      if (await this.#findSpare(ping)) ping.changeOver();
      ping.close();
      this.heard(clock.monotonicMs());
    }
    this.#isFollowing = false;
  }

  /** Resolves to true if a spare stream has answered, and the pinged one has not. */
  async #findSpare(ping: StreamPing): Promise<boolean> {
    await this.#awaitTransfer(ping);
    for (let spares = 0; spares < sparesMax && !ping.isAnswered; spares += 1) {
      const answered = new Promise<boolean>((resolve) => ping.openSpare(() => resolve(true)));
      if ((await Promise.race([answered, this.#sleep(this.waitMs)])) !== true) continue;
      await this.#sleep(changeOverDelayMs);
      return !ping.isAnswered;
    }
    return false;
  }

  /** Gives the ping time to arrive. It travels behind the batches that were sent before it. */
  async #awaitTransfer(ping: StreamPing): Promise<void> {
    const { clock } = this.#ports;
    const ahead = [...this.#awaited];
    const pingedAtMs = clock.monotonicMs();
    const mayBeTravelling = (batch: SentBatch): boolean =>
      this.#awaited.has(batch) && clock.monotonicMs() - pingedAtMs < batch.bytes / slowestLineBytesPerMs;
    do await this.#sleep(this.waitMs);
    while (!ping.isAnswered && ahead.some(mayBeTravelling));
  }

  /** Ends the previous sleep, which then never resolves. */
  #sleep(ms: number): Promise<void> {
    this.#cancelSleep();
    return new Promise((resolve) => (this.#cancelSleep = this.#ports.timers.after(ms, resolve)));
  }
}
