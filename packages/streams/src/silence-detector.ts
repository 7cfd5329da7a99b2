/**
 * Finds out whether one of a stream's two connections has fallen silent, as when a firewall has forgotten it (protocol rule *Node health*).
 *
 * A detection pings both. One is silent if nothing arrives on it while the other answers several pings in a
 * row. The verdict counts round trips and not only time, so a node or a caller that is busy or frozen keeps
 * its connections. If both are silent, the detection stays open: that is a sick node, which the callers' own
 * time-outs judge.
 */
import type { Timers } from './ports.js';

export type Carrier = 'grpc' | 'socket';

export interface SilenceDetectorPorts {
  readonly timers: Timers;
  /** Sends a ping on both connections. */
  ping(): void;
  /** Returns the bytes that have arrived for all calls of the gRPC connection. */
  grpcBytes(): number;
  onSilent(carrier: Carrier): void;
}

/** A verdict takes at least 750 ms. TCP resends a segment twice in that time, and a health check waits for a second. */
const pingPauseMs = 250;
const repeatedPingsMax = 3;

interface Detection {
  readonly result: Promise<boolean>;
  readonly resolve: (isSound: boolean) => void;
  answering?: Carrier;
  repeatedPings: number;
  grpcBytes: number;
  cancelPause?: (() => void) | undefined;
}

export class SilenceDetector {
  /** Counts how often anything was heard. */
  arrivals = 0;
  readonly #ports: SilenceDetectorPorts;
  #detection: Detection | undefined = undefined;

  constructor(ports: SilenceDetectorPorts) {
    this.#ports = ports;
  }

  /** Begins a detection, or joins the one in flight. Resolves to false if a connection is silent. */
  detect(): Promise<boolean> {
    if (this.#detection !== undefined) return this.#detection.result;
    let resolve!: Detection['resolve'];
    const result = new Promise<boolean>((settle) => (resolve = settle));
    this.#detection = { result, resolve, repeatedPings: 0, grpcBytes: this.#ports.grpcBytes() };
    this.#ports.ping();
    return result;
  }

  heard(carrier: Carrier): void {
    this.arrivals += 1;
    const detection = this.#detection;
    if (detection === undefined) return;
    detection.answering ??= carrier;
    if (carrier !== detection.answering) this.#settle(true);
    else if (detection.cancelPause === undefined) this.#endRound(detection);
  }

  /** Ends the detection in flight without blaming a connection. */
  close(): void {
    this.#settle(true);
  }

  #endRound(detection: Detection): void {
    const missing = detection.answering === 'grpc' ? 'socket' : 'grpc';
    const grpcBytes = this.#ports.grpcBytes();
    // On a slow network the pong may wait behind the answers of other calls, such as the pages of a scan.
    const isBusy = missing === 'grpc' && grpcBytes > detection.grpcBytes;
    detection.grpcBytes = grpcBytes;
    if (!isBusy) detection.repeatedPings += 1;
    if (detection.repeatedPings > repeatedPingsMax) {
      this.#settle(false);
      this.#ports.onSilent(missing);
      return;
    }
    detection.cancelPause = this.#ports.timers.after(pingPauseMs, () => {
      detection.cancelPause = undefined;
      this.#ports.ping();
    });
  }

  #settle(isSound: boolean): void {
    this.#detection?.cancelPause?.();
    this.#detection?.resolve(isSound);
    this.#detection = undefined;
  }
}
