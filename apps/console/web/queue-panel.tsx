import { useLayoutEffect } from 'preact/hooks';

import type { QueueRow, QueueView, UserView } from '../src/api.js';
import { formatCount, formatCountUpTo, formatDuration } from './format.ts';
import { mayEdit } from './permissions.ts';
import { type Controls, DeadJobs, once, PausedGroups, Schedules, Workers } from './queue-parts.tsx';
import { useKeptFocus } from './use-kept-focus.ts';
import { useQueue } from './use-queue.ts';

interface QueuePanelProps {
  readonly name: string;
  readonly user: UserView | undefined;
  /** Counts how often the user has opened a queue from the list. */
  readonly openings: number;
}

export function QueuePanel({ name, user, openings }: QueuePanelProps) {
  const { answer, staleReason, outcome, isChanging, change } = useQueue(name);
  const queue = answer?.queue;
  const panel = useKeptFocus<HTMLElement>();
  useLayoutEffect(() => {
    if (openings > 0) panel.current!.focus();
  }, [openings]);
  const controls = mayEdit(user, { key: `queue:${name}:` }) ? { name, isChanging, change } : undefined;
  return (
    <section class="card stack queue" aria-label="One queue" tabIndex={-1} ref={panel}>
      <div class="row">
        <h2>
          Queue <bdi>{name}</bdi> {queue && <QueueState {...queue} workers={queue.workers.length} />}
        </h2>
        {queue && controls && <PauseButtons {...queue} {...controls} />}
        {queue && !controls && <span class="muted">Read-only for you</span>}
      </div>
      {staleReason !== undefined && (
        <p class="warn">
          The queue {answer === undefined ? 'is not loaded yet' : 'may be out of date'}. {staleReason}
        </p>
      )}
      {answer === undefined && staleReason === undefined && <p class="muted">Reading the queue…</p>}
      {answer && !queue && <p>No queue of this name was found. It may be empty, or you may not read it.</p>}
      {queue && (
        <>
          <Counts {...queue} />
          <PausedGroups {...queue} controls={controls} />
          <Workers {...queue} />
          <Schedules {...queue} />
          <DeadJobs {...queue} controls={controls} />
        </>
      )}
      <div role="status" class="queue-outcome">
        {outcome instanceof Error ? (
          <p class="alert">{outcome.message}</p>
        ) : (
          outcome && <p class="good">{outcome}</p>
        )}
      </div>
    </section>
  );
}

type StateProps = Pick<QueueRow, 'isPaused' | 'rateLimitedMs' | 'hasDueJobs' | 'workers'>;

export function QueueState(queue: StateProps) {
  const { isPaused, rateLimitedMs } = queue;
  if (isPaused) return <span class="warn">paused</span>;
  if (lacksWorker(queue)) return <span class="warn">no worker</span>;
  if (rateLimitedMs > 0) return <span class="warn">rate limited for {formatDuration(rateLimitedMs)}</span>;
  return <span class="good">active</span>;
}

export const waitText = (waitMs: number): string => (waitMs > 0 ? formatDuration(waitMs) : '–');

export function lacksWorker({ hasDueJobs, workers }: StateProps): boolean {
  return hasDueJobs && workers === 0;
}

/** Each button is an element of its own, so that a second press of Enter does not take the first one back. */
function PauseButtons({ name, isPaused, rateLimitedMs, isChanging, change }: QueueView & Controls) {
  const button = (action: 'pause' | 'resume', label: string, done: string) => (
    <button aria-disabled={isChanging} onClick={once(() => change({ name, action }, done))}>
      {label}
    </button>
  );
  return (
    <div class="buttons">
      {!isPaused && button('pause', 'Pause', 'Paused. Running jobs go on.')}
      {(isPaused || rateLimitedMs > 0) && button('resume', 'Resume', 'Resumed.')}
    </div>
  );
}

function Counts({ counts, countMax, oldestWaitMs, workers }: QueueView) {
  const countOf = (state: keyof NonNullable<typeof counts>): string =>
    counts === undefined ? 'unknown' : formatCountUpTo(counts[state], countMax);
  const figures = {
    Waiting: countOf('waiting'),
    Running: countOf('running'),
    Delayed: countOf('delayed'),
    Dead: countOf('dead'),
    'Oldest wait': waitText(oldestWaitMs),
    Workers: formatCount(workers.length),
  };
  return (
    <dl class="counts">
      {Object.entries(figures).map(([title, figure]) => (
        <div key={title}>
          <dt class="muted">{title}</dt>
          <dd class="figure">{figure}</dd>
        </div>
      ))}
    </dl>
  );
}
