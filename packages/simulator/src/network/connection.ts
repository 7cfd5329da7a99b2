/**
 * Models a gRPC connection. It is established on first use, and again after it breaks. A call over it is
 * answered, refused before it is sent, or lost.
 *
 * It makes the same promises as the real adapters, because the guarantees build on them. It reports
 * `not-sent` only for a request that no server ever sees, and it never delivers a write again once that was
 * answered. A cut loses an update or its answer only together with the connection, as in TCP. Anything else can happen: a request whose answer was lost may arrive again seconds later, when
 * its caller has long given up.
 */
import type { SimulatedProcess } from '../world/simulated-process.js';
import { labels } from '../world/world.js';
import type { QueuedConnection } from './accept-queue.js';
import { costsMs } from './cpu-costs.js';
import type { Link, PacketOptions } from './link.js';
import type { Listening, Network } from './network.js';
import { unreadAnswer } from './open-calls.js';
import { isRepeatable, isUpdateCall, streamPaths } from './rpc.js';
import { type Answering, Delivery, type OutgoingCall, RunningCall } from './running-call.js';
import { sessionPath } from './serve-session.js';

export type { OutgoingCall };

/** These stand for the real adapters' `connectTimeoutMs`, reconnect back-off and keep-alive. */
const connectTimeoutMs = 1_000;
const backoffMsFirst = 100;
const backoffMsMax = 1_000;
const silenceMsMaxDefault = 8_000;
/** A request whose answer was lost may arrive again within this time. */
const lateCopyMs = 3_000;

/** The caller's handle on a call. */
export interface OwnCall {
  /** Cancels the call. None of its callbacks runs afterwards. */
  cancel(): void;
  wasSent(): boolean;
  /** Sends a further message to the server, if the call is still in flight. */
  tell(message: Uint8Array): void;
}

type State = 'idle' | 'connecting' | 'ready' | 'failed' | 'closed';

export class Connection {
  readonly from: string;
  readonly to: string;
  readonly owner: SimulatedProcess;
  /** Is called when an established connection is lost, whether or not a call is in flight. */
  onDisconnect: (() => void) | undefined;
  /**
   * Is called for each part of an answer to a batch that arrives in several, even if its call was cancelled.
   */
  onAnswerPart: ((messageBytes: number, arrivedBytes: number) => void) | undefined;
  silenceMsMax = silenceMsMaxDefault;
  readonly #principal = { identity: () => trusted, client: { requestsUnderWay: 0, bytesUnderWay: 0 } };
  readonly #network: Network;
  /** `#there` leads to the server, and `#back` leads from it. */
  readonly #there: Link;
  readonly #back: Link;
  #state: State = 'idle';
  /** Distinguishes the current handshake or connection from earlier ones. */
  #era = 0;
  #retryAtMs = 0;
  #backoffMs = backoffMsFirst;
  #heardAtMs = 0;
  #arrivals = 0;
  #peer: Listening | undefined;
  #queued: QueuedConnection | undefined;
  readonly #waiting = new Set<RunningCall>();
  readonly #running = new Set<RunningCall>();

  constructor(
    { from, to, owner }: { readonly from: string; readonly to: string; readonly owner: SimulatedProcess },
    network: Network,
  ) {
    this.from = from;
    this.to = to;
    this.owner = owner;
    this.#network = network;
    this.#there = network.link(from, to);
    this.#back = network.link(to, from);
    this.#there.senderCpu = owner.cpu;
    network.opened(this);
  }

  call(outgoing: OutgoingCall): OwnCall {
    const call = new RunningCall(outgoing, this.#principal);
    const { nowMs } = this.#network.world;
    if (this.#state === 'ready' && this.#running.size > 0 && nowMs - this.#heardAtMs > this.silenceMsMax) {
      this.break('no sign of life');
    }
    if (this.#state === 'closed') this.later(() => call.fail({ kind: 'not-sent', reason: 'closed' }));
    else if (this.#state === 'failed' && nowMs < this.#retryAtMs) {
      this.later(() => call.fail({ kind: 'not-sent', reason: `${this.to} cannot be reached` }));
    } else if (this.#state === 'ready') this.#transmit(call);
    else {
      this.#waiting.add(call);
      if (this.#state !== 'connecting') this.#connect();
    }
    return {
      cancel: () => this.#cancel(call),
      wasSent: () => call.wasSent,
      tell: (message) => {
        if (this.#running.has(call))
          this.#toServer(call, () => call.serverSide.further(message), message.length);
      },
    };
  }

  get arrivals(): number | undefined {
    return this.#peer === undefined ? undefined : this.#arrivals;
  }

  /** A machine with power answers: it refuses if the process has ended, and accepts if that is paused or busy. */
  tryToConnect(onAnswer: () => void): () => void {
    let isGivenUp = false;
    const answer = (): void => {
      if (!isGivenUp) onAnswer();
    };
    const arrive = (): void => {
      if (this.#network.isPowered(this.to)) this.#network.sendOnce(this.#back, () => this.#asOwner(answer));
    };
    this.#network.sendOnce(this.#there, arrive, this.owner.cpu?.aheadMs);
    return () => (isGivenUp = true);
  }

  close(): void {
    this.#network.closed(this);
    this.onDisconnect = undefined;
    this.break('closed');
    this.#state = 'closed';
    this.#failWaiting('closed');
  }

  /** Breaks the connection. All calls in flight are lost, and the next call connects again. */
  break(reason: string): void {
    if (this.#state !== 'ready') return;
    this.#state = 'idle';
    this.#era += 1;
    const running = [...this.#running];
    this.#running.clear();
    for (const call of running) {
      this.#tellServer(call, reason);
      call.fail({ kind: 'lost', reason });
    }
    this.onDisconnect?.();
  }

  /** Handles the end of the process that opened the connection: the server sees its calls aborted. */
  ownerEnded(): void {
    for (const call of this.#running) this.#tellServer(call, 'the caller ended');
    this.#running.clear();
    this.#waiting.clear();
    this.#state = 'closed';
  }

  /** Handles the end of a server's process, which its host reports over the connection. */
  peerEnded(process: SimulatedProcess): void {
    if (this.#peer?.process !== process || this.#state !== 'ready') return;
    const peer = this.#peer;
    this.#fromPeer(() => (peer.state === 'drained' ? this.#leave(peer) : this.break('reset by peer')));
  }

  /**
   * Leaves a server that stops gracefully. Calls in flight still get their answers, and the next call
   * connects again.
   */
  #leave(peer: Listening): void {
    if (this.#peer !== peer || this.#state !== 'ready') return;
    this.#state = 'idle';
    this.#era += 1;
    this.onDisconnect?.();
  }

  #connect(): void {
    this.#state = 'connecting';
    const era = (this.#era += 1);
    const isCurrent = (): boolean => this.#era === era && this.#state === 'connecting';
    const { world } = this.#network;
    const cancelTimer = world.after(connectTimeoutMs, { process: this.owner, label: labels.packet }, () => {
      if (isCurrent()) this.#connectFailed('did not answer in time');
    });
    this.#network.send(this.#there, () => {
      if (!this.#network.isPowered(this.to)) return;
      // Connecting to a paused process succeeds, because its operating system does the handshake.
      const peer = this.#network.listeningOn(this.to);
      const queued = peer?.acceptQueue?.add();
      this.#network.send(this.#back, () =>
        this.#asOwner(() => {
          if (!isCurrent()) return;
          cancelTimer();
          if (peer === undefined) this.#connectFailed('connection refused');
          else this.#connected(peer, queued);
        }),
      );
    });
  }

  #connected(peer: Listening, queued: QueuedConnection | undefined): void {
    this.#state = 'ready';
    this.#queued = queued;
    this.#peer = peer;
    this.#back.senderCpu = peer.process.cpu;
    this.#backoffMs = backoffMsFirst;
    this.#heardAtMs = this.#network.world.nowMs;
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    for (const call of waiting) this.#transmit(call);
  }

  #connectFailed(reason: string): void {
    this.#state = 'failed';
    this.#retryAtMs = this.#network.world.nowMs + this.#backoffMs;
    this.#backoffMs = Math.min(backoffMsMax, this.#backoffMs * 2);
    this.#failWaiting(`${this.to}: ${reason}`);
  }

  #failWaiting(reason: string): void {
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    for (const call of waiting) call.fail({ kind: 'not-sent', reason });
  }

  #cancel(call: RunningCall): void {
    this.#waiting.delete(call);
    if (this.#running.delete(call)) this.#tellServer(call, 'cancelled');
    call.settle();
  }

  #transmit(call: RunningCall): void {
    call.wasSent = true;
    const { world } = this.#network;
    // A server that was not asked anything has not been silent.
    if (this.#running.size === 0) this.#heardAtMs = world.nowMs;
    this.#running.add(call);
    const { method, request } = call.outgoing;
    this.owner.cpu?.spend(request.length * costsMs.byte);
    world.trace.word(request.length);
    world.trace.line(world.nowMs, this.from, () => `${method} to ${this.to} (${request.length} bytes)`);
    if (comesOnce(call) || !this.#network.isDuplicated(this.#there)) this.#deliver(call, 'returned');
    else if (isRepeatable(method)) this.#sendTwice(call, ['returned', 'returned']);
    else {
      // Neither copy is answered. The second might be refused although the first took effect, and then "not
      // applied" would be a lie.
      this.#sendTwice(call, ['lost', 'lost']);
      this.#breakSoon();
    }
  }

  #sendTwice(call: RunningCall, [first, second]: readonly [Answering, Answering]): void {
    const { world, random } = this.#network;
    this.#deliver(call, first);
    // Short delays are drawn more often, because the bounds on stamps are a few hundred milliseconds.
    const lateMs = random.float() * random.float() * lateCopyMs;
    world.after(lateMs, { label: labels.packet }, () => this.#deliver(call, second));
  }

  /** Resets the connection soon in half of the cases. In the others, the caller waits for its deadline. */
  #breakSoon(): void {
    const { world, random } = this.#network;
    if (random.float() < 0.5) return;
    const era = this.#era;
    world.after(random.float() * 50, { process: this.owner, label: labels.packet }, () => {
      if (this.#era === era) this.break('reset');
    });
  }

  #deliver(call: RunningCall, answering: Answering): void {
    const peer = this.#peer;
    const queued = this.#queued;
    const arrive = (): void => {
      if (!this.#network.isPowered(this.to)) return;
      if (peer !== undefined && peer.state !== 'serving') {
        this.#fromPeer(() => {
          this.#leave(peer);
          if (answering === 'returned' && this.#running.delete(call))
            call.fail({ kind: 'answered', answer: unreadAnswer() });
        });
        return;
      }
      if (peer === undefined || this.#network.listeningOn(this.to) !== peer) {
        // A host that does not know the connection resets it.
        this.#fromPeer(() => this.#peer === peer && this.break('reset by peer'));
        return;
      }
      const serve = (): void => this.#in(peer.process, () => this.#serve(call, peer, answering));
      // A real client sends nothing before the node has accepted, so a call that it gives up meanwhile costs the node nothing.
      if (queued?.isAccepted === false) queued.onAccepted.push(() => this.#running.has(call) && serve());
      else serve();
    };
    const bytes = call.outgoing.request.length;
    this.#network.send(this.#there, arrive, this.#packetOf(call, bytes));
  }

  #packetOf(call: RunningCall, bytes: number): PacketOptions {
    return { bytes, isBatch: isBatch(call), onDropped: () => this.#dropped(call) };
  }

  /** The caller of an update or a stream relies on learning that a message was lost, as it would with TCP. */
  #dropped(call: RunningCall): void {
    if (comesOnce(call)) this.later(() => this.#running.has(call) && this.break('reset'));
  }

  #serve(call: RunningCall, peer: Listening, answering: Answering): void {
    const answer = (act: () => void, bytes = 0): void => {
      if (answering === 'returned') this.#answer(call, act, bytes);
    };
    peer.process.cpu?.spend(call.outgoing.request.length * costsMs.byte);
    peer.handle(
      new Delivery(call, answering, {
        reply: (number, response, isLast) => {
          peer.process.cpu?.spend(response.length * costsMs.byte);
          this.#network.world.trace.word(response.length);
          const receive = (): void => {
            this.owner.cpu?.spend(response.length * costsMs.byte);
            call.outgoing.onReply(response);
            if (isLast) this.#finish(call);
          };
          answer(() => this.#arrived(call, number, receive), response.length);
        },
        end: (number) => answer(() => this.#arrived(call, number, () => this.#finish(call))),
        fail: (failure) =>
          answer(() => {
            if (this.#running.delete(call)) call.fail({ kind: 'answered', answer: failure });
          }),
      }),
    );
  }

  #answer(call: RunningCall, act: () => void, bytes: number): void {
    let hasParts = false;
    const tell = (arrivedBytes: number): void => {
      hasParts = true;
      this.#heardAtMs = this.#network.world.nowMs;
      this.onAnswerPart?.(bytes, arrivedBytes);
    };
    const onPart = (arrivedBytes: number): void => this.#asOwner(() => tell(arrivedBytes));
    const arrive = (): void => {
      if (hasParts) tell(bytes);
      act();
    };
    this.#fromPeer(arrive, { ...this.#packetOf(call, bytes), onPart: isBatch(call) ? onPart : undefined });
  }

  #arrived(call: RunningCall, number: number, act: () => void): void {
    call.arrived(number, act, (next) => this.later(next));
  }

  #finish(call: RunningCall): void {
    if (!this.#running.delete(call)) return;
    call.settle();
    call.outgoing.onEnd();
  }

  #tellServer(call: RunningCall, reason: string): void {
    if (call.wasSent) this.#toServer(call, () => call.serverSide.signal.abort(reason));
  }

  #toServer(call: RunningCall, act: () => void, bytes = 0): void {
    const peer = this.#peer;
    const arrive = (): void => {
      if (peer?.process.isAlive === true) this.#in(peer.process, act);
    };
    this.#network.send(this.#there, arrive, { bytes, isBatch: isBatch(call) });
  }

  #fromPeer(act: () => void, options?: PacketOptions): void {
    const arrive = (): void =>
      this.#asOwner(() => {
        this.#heardAtMs = this.#network.world.nowMs;
        this.#arrivals += 1;
        act();
      });
    this.#network.send(this.#back, arrive, options);
  }

  #asOwner(act: () => void): void {
    this.#in(this.owner, act);
  }

  /** Runs `act` in the process: at once, or when it is no longer paused or busy, or never if it has ended. */
  #in(process: SimulatedProcess, act: () => void): void {
    const { world } = this.#network;
    if (!process.isAlive) return;
    if (process.pausedUntilMs <= world.nowMs && process.cpu === undefined) act();
    else world.after(0, { process, label: labels.packet }, act);
  }

  /** Runs `act` in a separate event of the process that owns the connection. */
  later(act: () => void): void {
    this.#network.world.after(0, { process: this.owner, label: labels.packet }, act);
  }
}

function isBatch({ outgoing }: RunningCall): boolean {
  return outgoing.followsBatches ?? outgoing.method === sessionPath;
}

function comesOnce({ outgoing: { hasUpdates, method } }: RunningCall): boolean {
  return (hasUpdates ?? isUpdateCall(method)) || streamPaths.has(method);
}

const trusted = { kind: 'trusted' } as const;
