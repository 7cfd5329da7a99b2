import { Abort } from './abort.js';
import { scriptElementCostBytes, scriptOutputMaxBytes } from './limits.js';

/** Bounds what is copied out of the interpreter for one reply, one command or one JSON text. */
export class OutputBudget {
  private spentBytes = 0;

  constructor(private readonly what: string) {}

  spendElement(): void {
    this.spend(scriptElementCostBytes);
  }

  spend(bytes: number): void {
    this.spentBytes += bytes;
    if (this.spentBytes > scriptOutputMaxBytes)
      throw new Abort(`${this.what} was larger than ${scriptOutputMaxBytes / 1024 / 1024} MiB`);
  }

  copy(view: Buffer): Buffer {
    this.spend(view.length);
    return Buffer.from(view);
  }
}
