import { labels } from '../world/world.js';
import type { NetworkTime } from './network-time.js';

const partBytes = 8 * 1024;
const packet = { process: undefined, label: labels.packet };

interface Message {
  readonly bytes: number;
  /** Is called after each part with the bytes that have passed so far. */
  readonly onPassed: (bytes: number) => void;
}

/**
 * One direction of a line on which connections take turns, as with TCP. So a long message passes in parts,
 * and holds up only its own flow.
 */
export class SharedLine {
  bytesPerMs: number;
  readonly #world: NetworkTime;
  /** The first flow has the turn. */
  readonly #flows = new Map<string, { readonly messages: Message[]; passedBytes: number }>();

  constructor(bytesPerMs: number, world: NetworkTime) {
    this.bytesPerMs = bytesPerMs;
    this.#world = world;
  }

  carry(flowName: string, message: Message): void {
    const isIdle = this.#flows.size === 0;
    const flow = this.#flows.get(flowName) ?? { messages: [], passedBytes: 0 };
    flow.messages.push(message);
    this.#flows.set(flowName, flow);
    if (isIdle) this.#passPart();
  }

  #passPart(): void {
    const [name, flow] = this.#flows.entries().next().value!;
    const { bytes, onPassed } = flow.messages[0]!;
    const passedBytes = Math.min(bytes, flow.passedBytes + partBytes);
    this.#world.post((passedBytes - flow.passedBytes) / this.bytesPerMs, packet, () => {
      flow.passedBytes = passedBytes === bytes ? 0 : passedBytes;
      if (passedBytes === bytes) flow.messages.shift();
      this.#flows.delete(name);
      if (flow.messages.length > 0) this.#flows.set(name, flow);
      if (this.#flows.size > 0) this.#passPart();
      onPassed(passedBytes);
    });
  }
}
