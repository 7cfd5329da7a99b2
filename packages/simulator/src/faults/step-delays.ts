import { KvError } from '@kv/errors';
import type { NodeComposition } from '@kv/node';
import { soundDecisions, type Update } from '@kv/replication';
import type { SeededRandom } from '@kv/testing';

import type { Machine } from '../machines/machine.js';
import { labels, type World } from '../world/world.js';

/** Lets coordinators stand still before the steps of their transactions, as a busy process or a slow message would. */
export class StepDelays {
  /** The longest delay of each kind of step. About half of such steps are delayed. */
  readonly delaysMs = new Map<Update['kind'], number>();
  /** The answers to these kinds of steps never come, as when a step was forwarded over a connection that breaks. */
  readonly unanswered = new Set<Update['kind']>();
  readonly #world: World;
  readonly #random: SeededRandom;

  constructor({ world, random }: { readonly world: World; readonly random: SeededRandom }) {
    this.#world = world;
    this.#random = random;
  }

  /** Adds the delays to the composition of a node on this machine. */
  delaying(composition: NodeComposition, machine: Machine): NodeComposition {
    const { runStep = soundDecisions.runStep } = composition.decisions ?? {};
    const { process } = machine;
    const delayed: typeof runStep = (request, submit) =>
      runStep(request, async (step) => {
        const delayMs = this.delaysMs.get(step.update.kind);
        if (delayMs !== undefined && this.#random.float() < 0.5) {
          const event = { process, label: labels.timer };
          await new Promise<void>(
            (resolve) => void this.#world.after(delayMs * this.#random.float(), event, resolve),
          );
        }
        if (!this.unanswered.has(step.update.kind)) return submit(step);
        await submit(step);
        throw new KvError('unavailable', 'the answer was lost', { outcome: 'unknown' });
      });
    return { ...composition, decisions: { ...composition.decisions, runStep: delayed } };
  }
}
