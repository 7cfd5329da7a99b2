import { KvError } from '@kv/errors';
import type { NodeComposition } from '@kv/node';
import { type ExportPorts, soundDecisions, type Update } from '@kv/replication';
import type { SeededRandom } from '@kv/testing';

import { latin1 } from '../disk/record-scan.js';
import type { Machine } from '../machines/machine.js';
import { labels, type World } from '../world/world.js';

export interface HeldSteps {
  /** Resolves when the first step stands still. */
  readonly reached: Promise<void>;
  release(): void;
  /** Makes the held steps fail without any effect. */
  fail(): void;
}

interface Hold {
  readonly kind: Update['kind'] | 'pause';
  /** For a pause this is the id of the member that is asked. */
  readonly key: string | undefined;
  /** Resolves with whether the step goes on. */
  wait(): Promise<boolean>;
}

/** Lets coordinators stand still before the steps of their transactions and exports, as a busy process or a slow message would. */
export class StepDelays {
  /** The longest delay of each kind of step. About half of such steps are delayed. */
  readonly delaysMs = new Map<Update['kind'], number>();
  /** The answers to these kinds of steps never come, as when a step was forwarded over a connection that breaks. */
  readonly unanswered = new Set<Update['kind']>();
  readonly #holds = new Set<Hold>();
  readonly #world: World;
  readonly #random: SeededRandom;

  constructor({ world, random }: { readonly world: World; readonly random: SeededRandom }) {
    this.#world = world;
    this.#random = random;
  }

  hold(kind: Hold['kind'], key: string | undefined): HeldSteps {
    const { promise: reached, resolve: reach }: PromiseWithResolvers<void> = Promise.withResolvers();
    const waiting: ((goesOn: boolean) => void)[] = [];
    const wait: Hold['wait'] = () => {
      reach();
      return new Promise((resolve) => waiting.push(resolve));
    };
    const hold = { kind, key, wait };
    const end = (goesOn: boolean): void => {
      this.#holds.delete(hold);
      for (const resolve of waiting) resolve(goesOn);
    };
    this.#holds.add(hold);
    return {
      reached,
      release: () => end(true),
      fail: () => end(false),
    };
  }

  /** Adds the delays to the composition of a node on this machine. */
  delaying(composition: NodeComposition, machine: Machine): NodeComposition {
    const { runStep = soundDecisions.runStep } = composition.decisions ?? {};
    const { process } = machine;
    const delayed: typeof runStep = (request, submit) =>
      runStep(request, async (step) => {
        const hold = this.#holdOf(step.update.kind, latin1(step.key));
        if (hold !== undefined && !(await hold.wait())) throw lostStep();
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
    return {
      ...composition,
      decisions: { ...composition.decisions, runStep: delayed },
      exportPorts: (sound) => this.#holdingPauses(composition.exportPorts?.(sound) ?? sound),
    };
  }

  #holdingPauses(ports: ExportPorts): ExportPorts {
    const ask: ExportPorts['ask'] = async (member, name, request, timeoutMs) => {
      const hold = name === 'pause' ? this.#holdOf('pause', ports.nameOf(member)) : undefined;
      if (hold !== undefined && !(await hold.wait())) throw lostStep();
      return ports.ask(member, name, request, timeoutMs);
    };
    return { ...ports, ask };
  }

  #holdOf(kind: Hold['kind'], key: string): Hold | undefined {
    return [...this.#holds].find((hold) => hold.kind === kind && (hold.key ?? key) === key);
  }
}

function lostStep(): KvError {
  return new KvError('unavailable', 'the step was lost', { outcome: 'not-applied' });
}
