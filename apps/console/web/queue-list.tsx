import { useLayoutEffect, useState } from 'preact/hooks';

import type { QueueRow, UserView } from '../src/api.js';
import { followAddress, goTo } from './address.ts';
import { formatCount, formatCountUpTo } from './format.ts';
import { lacksWorker, QueuePanel, QueueState, waitText } from './queue-panel.tsx';

interface QueueListProps {
  readonly queues: readonly QueueRow[];
  readonly user: UserView | undefined;
}

const rowsMax = 10;
/** The stats of a queue count its dead jobs up to this number. */
const deadMax = 1_000;

/** Lists the queues that the user may read, and shows the open one. Only an open queue has its jobs counted and listed. */
export function QueueList({ queues, user }: QueueListProps) {
  const [opened, setOpened] = useState<string>();
  const [openings, setOpenings] = useState(0);
  useLayoutEffect(
    () => followAddress(['queue'], (address) => setOpened(address.get('queue') ?? undefined)),
    [],
  );
  const open = (name: string | undefined): void => {
    goTo({ queue: name });
    setOpened(name);
    setOpenings(openings + 1);
  };
  return (
    <>
      {queues.length > 0 && <QueueTable queues={queues} opened={opened} onOpen={open} />}
      {opened !== undefined && <QueuePanel key={opened} name={opened} user={user} openings={openings} />}
    </>
  );
}

interface QueueTableProps extends Pick<QueueListProps, 'queues'> {
  readonly opened: string | undefined;
  readonly onOpen: (name: string | undefined) => void;
}

function QueueTable({ queues, opened, onOpen }: QueueTableProps) {
  const [filter, setFilter] = useState('');
  const matching = queues.filter(({ name }) => name.includes(filter));
  // If not all queues fit, those in trouble come first. Otherwise a row stays in its place.
  const isWell = (row: QueueRow): number => Number(!row.isPaused && row.dead === 0 && !lacksWorker(row));
  const rows = matching.length > rowsMax ? matching.toSorted((a, b) => isWell(a) - isWell(b)) : matching;
  return (
    <section class="card stack queues" aria-label="Job queues">
      <h2>Job queues</h2>
      {(queues.length > rowsMax || filter !== '') && (
        <label>
          Name contains
          <input
            value={filter}
            onInput={(event) => setFilter(event.currentTarget.value)}
            autocapitalize="off"
          />
        </label>
      )}
      <div class="scroll">
        <table>
          <thead>
            <tr>
              <th>Queue</th>
              <th>State</th>
              <th class="number">Dead</th>
              <th class="number">Oldest wait</th>
              <th class="number">Workers</th>
            </tr>
          </thead>
          <tbody>
            {rows.slice(0, rowsMax).map((row) => (
              <tr key={row.name}>
                <th scope="row">
                  <button
                    class="link"
                    dir="auto"
                    aria-expanded={row.name === opened}
                    onClick={() => onOpen(row.name === opened ? undefined : row.name)}
                  >
                    {row.name}
                  </button>
                </th>
                <td>
                  <QueueState {...row} />
                  {row.pausedGroups > 0 && <small class="warn">has paused groups</small>}
                </td>
                <td class={row.dead > 0 ? 'number warn' : 'number'}>{formatCountUpTo(row.dead, deadMax)}</td>
                <td class="number">{waitText(row.oldestWaitMs)}</td>
                <td class="number">{formatCount(row.workers)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <p class="muted">
        {rows.length === 0 && 'No queue has such a name. '}
        {rows.length > rowsMax && `${rowsMax} of ${formatCount(rows.length)} queues are shown. `}
        Open a queue for its counts, schedules and dead jobs. The node reads the queues at most every ten
        seconds.
      </p>
    </section>
  );
}
