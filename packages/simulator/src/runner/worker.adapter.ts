/** A worker process that runs seeds and scenes. Its parent sends them over the IPC channel of `fork`. */
import { bugNamed } from '../bugs/bug-table.js';
import { type ClientSource, loadClient } from '../comparison/load-client.adapter.js';
import { playSituation } from '../comparison/play-situation.js';
import type { SituationTask } from '../comparison/seed-comparison.js';
import { drawSituation } from '../comparison/situation.js';
import type { ProfileName } from '../plan/profiles.js';
import { loadGateway } from '../scenes/load-gateway.adapter.js';
import { playScene, type SceneTask } from '../scenes/play-scene.js';
import type { SceneReport } from '../scenes/report.js';
import { runSeed, type SeedReport } from './run-seed.js';

export interface SeedTask {
  readonly profile: ProfileName;
  readonly seed: number;
  readonly nodes: number | undefined;
  readonly bug: string | undefined;
  readonly twice: boolean;
}

export type PlayTask = SceneTask | (SituationTask & ClientSource);

export type WorkerMessage =
  | { readonly kind: 'ready' }
  | { readonly kind: 'alive' }
  | { readonly kind: 'done'; readonly report: SeedReport | SceneReport }
  | { readonly kind: 'failed'; readonly reason: string };

/** A simulation gives the event loop a turn every few hundred events, so only code that spins misses heartbeats. */
export const heartbeatMs = 1_000;

/** Runs in the child process, for as long as its parent lives. */
export function runWorker(own: NodeJS.Process): void {
  const send = (message: WorkerMessage): void => void own.send?.(message);
  own.on('disconnect', () => own.exit(0));
  own.on('message', (task: SeedTask | PlayTask) => {
    runTask(task).then(
      (report) => send({ kind: 'done', report }),
      (error: unknown) => send({ kind: 'failed', reason: textOf(error) }),
    );
  });
  setInterval(() => send({ kind: 'alive' }), heartbeatMs);
  send({ kind: 'ready' });
}

async function runTask(task: SeedTask | PlayTask): Promise<SeedReport | SceneReport> {
  if ('scene' in task) return playScene(task, await loadGateway());
  if ('timing' in task) {
    const Client = await loadClient(task);
    const startGateway = await loadGateway(task.checkout);
    return playSituation(drawSituation(task.seed), { timing: task.timing, Client, startGateway });
  }
  const bug = task.bug === undefined ? undefined : bugNamed(task.bug);
  return runSeed(task.seed, { ...task, bug });
}

function textOf(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}
