import type { DeadJobView, QueueView } from '../src/api.js';
import { formatCount, formatTime } from './format.ts';
import { Figures } from './usage-panels.tsx';
import type { OpenQueue } from './use-queue.ts';

export interface Controls extends Pick<OpenQueue, 'isChanging' | 'change'> {
  readonly name: string;
}

interface PartProps extends QueueView {
  /** The controls are undefined if the user may not change the queue. */
  readonly controls: Controls | undefined;
}

export function PausedGroups({ pausedGroups, controls }: PartProps) {
  if (pausedGroups.length === 0 && controls === undefined) return null;
  const onSubmit = (event: SubmitEvent & { readonly currentTarget: HTMLFormElement }): void => {
    event.preventDefault();
    const group = new FormData(event.currentTarget).get('group') as string;
    controls!.change({ name: controls!.name, action: 'pause', group }, 'The group is paused.');
  };
  return (
    <section class="stack" aria-label="Paused groups">
      <h3>Paused groups</h3>
      {pausedGroups.length === 0 && <p class="muted">No group is paused.</p>}
      {pausedGroups.length > 0 && (
        <ul class="buttons groups">
          {pausedGroups.map((group) => (
            <li key={group} class="row">
              <code dir="auto">{group}</code>
              {controls && <GroupResumer group={group} {...controls} />}
            </li>
          ))}
        </ul>
      )}
      {controls && (
        <form class="row" onSubmit={onSubmit}>
          <label>
            Group
            <input
              name="group"
              required
              dir="auto"
              autocomplete="off"
              autocapitalize="off"
              spellcheck={false}
            />
          </label>
          <button aria-disabled={controls.isChanging}>Pause group</button>
        </form>
      )}
    </section>
  );
}

function GroupResumer({ name, group, isChanging, change }: Controls & { readonly group: string }) {
  return (
    <button
      aria-disabled={isChanging}
      onClick={once(() => change({ name, action: 'resume', group }, 'The group is resumed.'))}
    >
      Resume group
    </button>
  );
}

export function Workers({ workers }: QueueView) {
  if (workers.length === 0) return null;
  return (
    <section class="workers" aria-label="Workers">
      <Figures
        titles={['Worker', 'Running', 'Succeeded', 'Failed']}
        rows={workers.map(({ name, running, succeeded, failed }) => [
          name,
          ...[running, succeeded, failed].map(formatCount),
        ])}
      />
    </section>
  );
}

export function Schedules({ schedules: { rows, isComplete } }: QueueView) {
  return (
    <section class="stack" aria-label="Schedules">
      <h3>Schedules</h3>
      {rows.length === 0 && isComplete && <p class="muted">No job repeats.</p>}
      {rows.map(({ id, group, cron, timeZone, nextAtMs, data }) => (
        <details key={id} class="job">
          <summary>
            <JobName id={id} group={group} /> <code>{cron}</code>{' '}
            <span class="muted">
              in {timeZone}, next at {formatTime(nextAtMs)} your time
            </span>
          </summary>
          <JobText title="Data" text={data} />
        </details>
      ))}
      {!isComplete && <More command="schedules" />}
    </section>
  );
}

export function DeadJobs({ deadJobs: { rows, isComplete }, controls }: PartProps) {
  return (
    <section class="stack" aria-label="Dead jobs">
      <h3>Dead jobs{rows.length > 1 && ', the oldest first'}</h3>
      {rows.length === 0 && isComplete && <p class="muted">No job is dead.</p>}
      {rows.map((job) => (
        <div key={job.key} class="job dead-job">
          <details>
            <summary>
              <JobName {...job} />{' '}
              <span class="muted">
                died {formatTime(job.diedAtMs)} after {job.attempt}{' '}
                {job.attempt === 1 ? 'attempt' : 'attempts'}
              </span>
              <span class="headline bad" dir="auto">
                {job.error.split('\n', 1)[0]}
              </span>
            </summary>
            <JobText title="Error" text={job.error} />
            <JobText title="Data" text={job.data} />
          </details>
          {controls && <DeadJobButtons job={job} {...controls} />}
        </div>
      ))}
      {!isComplete && <More command="dead" />}
    </section>
  );
}

function DeadJobButtons({
  job: { key, id },
  name,
  isChanging,
  change,
}: Controls & { readonly job: DeadJobView }) {
  const remove = (): void => {
    if (!isChanging && confirm(`Remove the dead job "${id}" for good?`))
      change({ name, action: 'remove', key }, 'The job is removed.');
  };
  return (
    <div class="buttons">
      <button
        aria-disabled={isChanging}
        onClick={once(() => change({ name, action: 'retry', key }, 'The job has all its attempts again.'))}
      >
        Retry
      </button>
      <button class="bad" aria-disabled={isChanging} onClick={remove}>
        Remove
      </button>
    </div>
  );
}

/** Ignores the second click of a double click, which may hit the button that has taken the place of the first. */
export function once(act: () => void): (event: MouseEvent) => void {
  return ({ detail }) => {
    if (detail <= 1) act();
  };
}

function JobName({ id, group }: Pick<DeadJobView, 'id' | 'group'>) {
  return (
    <>
      <strong dir="auto">{id}</strong>
      {group !== undefined && (
        <>
          {' '}
          in group <bdi>{group}</bdi>
        </>
      )}
    </>
  );
}

function JobText({ title, text }: Readonly<Record<'title' | 'text', string>>) {
  return (
    <>
      <p class="muted">{title}</p>
      <pre tabIndex={0}>{text}</pre>
    </>
  );
}

function More({ command }: { readonly command: string }) {
  return (
    <p class="muted">
      There may be more. <code>kv queue {command}</code> lists all of them.
    </p>
  );
}
