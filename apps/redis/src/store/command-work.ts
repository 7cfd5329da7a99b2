import { jointStep, runStepOn } from '../commands/joint.js';
import { keyNameOf, type Plan, type Step, usesOf } from '../commands/step.js';
import type { Turn } from '../commands/turn.js';
import type { Reply } from '../resp/reply.js';
import type { Work } from './job.js';
import type { StepResult } from './wave.js';

/** All steps of one command, so that a commit takes the command whole or leaves it out. */
export class CommandWork implements Work {
  readonly step: Step;
  readonly uses: Work['uses'];
  readonly turn: Turn;
  readonly nextTurn = undefined;
  needsCommit: boolean;
  isHeld = false;
  hasFoundKey: boolean | undefined = undefined;
  /** The results of the last run of a command with several steps. */
  #results: StepResult[] | undefined;

  constructor({ steps }: Plan, turn: Turn) {
    this.step = steps.length === 1 ? steps[0]! : this.#join(steps);
    this.uses = usesOf(this.step);
    this.turn = turn;
    this.needsCommit = this.uses.length > 1;
  }

  resultsOf(reply: Reply): StepResult[] {
    return this.#results ?? [{ reply, hasFoundKey: this.hasFoundKey }];
  }

  #join(steps: readonly Step[]): Step {
    return jointStep(steps.flatMap(usesOf), (entries, nowMs) => {
      this.#results = steps.map((step) => ({
        hasFoundKey: entries.get(keyNameOf(usesOf(step)[0]!)) !== undefined,
        reply: runStepOn(entries, step, nowMs),
      }));
      return null;
    });
  }
}
