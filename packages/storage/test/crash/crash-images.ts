import type { CrashPoint, MemoryFileSystem } from '@kv/testing';

import { both, type Requirement } from './requirement.js';

export interface CrashImage {
  readonly disk: MemoryFileSystem;
  required: Requirement;
  /** The boot in which the image is recovered. It differs after a crash of the machine. */
  readonly bootId: string;
  /**
   * The operation after which the image first occurred, and the unsynced changes that it kept.
   * Both are for messages.
   */
  readonly at: number;
  readonly choice: readonly number[];
}

export interface CrashMoment {
  readonly point: CrashPoint;
  readonly choice: ArrayLike<number>;
  /** The id is empty if the boot is the same, or does not matter. */
  readonly bootId: string;
  /** The number of operations so far. */
  readonly at: number;
}

/** Collects the distinct disk images that crashes leave, each with all the requirements that it must meet. */
export class CrashImages {
  states = 0;
  readonly #images = new Map<string | number, CrashImage>();

  get distinct(): number {
    return this.#images.size;
  }

  add(now: MemoryFileSystem, { point, choice, bootId, at }: CrashMoment, required: Requirement): void {
    this.states += 1;
    const hash = point.imageHash(choice);
    const name = bootId === '' ? hash : `${bootId} ${hash}`;
    const present = this.#images.get(name);
    if (present !== undefined) present.required = both(present.required, required);
    else {
      const disk = now.crash({ choice });
      this.#images.set(name, { disk, required, bootId, at, choice: Array.from(choice) });
    }
  }

  /** Removes each image as it yields it, so that its memory can be freed. */
  *drain(): Generator<CrashImage> {
    for (const [name, image] of this.#images) {
      this.#images.delete(name);
      yield image;
    }
  }
}
