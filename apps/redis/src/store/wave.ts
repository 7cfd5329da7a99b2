/** What a shared wave is given, and how it ends. `connection/waves.ts` explains waves. */
import type { Plan } from '../commands/step.js';
import type { Turn } from '../commands/turn.js';
import type { ErrorReply, Reply } from '../resp/reply.js';

export interface WaveCommands {
  /** The plans of the commands, in their order. */
  readonly plans: readonly Plan[];
  /** The turn of the first command. */
  readonly turn: Turn;
}

export interface Wave extends WaveCommands {
  /** The size of the commands. */
  readonly bytes: number;
  /** Restarts the first command's timeout. */
  renew(): void;
  /** Counts memory against the limits of all connections until the wave ends. Returns false instead if there is no room for it. */
  hold(bytes: number): boolean;
}

export interface StepResult {
  readonly reply: Reply;
  readonly hasFoundKey: boolean | undefined;
}

/** The results of the steps of a wave's first commands. Its other commands have had no effect. */
export type WaveResults = readonly (readonly StepResult[])[];

/** Ends a wave without results. It has had no effect, unless the reply is `UNKNOWN`. */
export class WaveFailure extends Error {
  constructor(
    readonly reply: ErrorReply,
    /** The next waves of these commands may have this share of them. */
    readonly share = 0.5,
  ) {
    super(reply.error);
  }
}

/** The wave is at least halved, because one value may have most of the bytes, and each attempt fetches it again. */
export function tooLarge(bytes: number, bytesMax: number): WaveFailure {
  const share = Math.min(0.5, bytesMax / bytes);
  return new WaveFailure(
    { error: 'TRYAGAIN the values are too large for one batch of pipelined commands' },
    share,
  );
}
