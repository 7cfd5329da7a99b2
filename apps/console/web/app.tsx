import { Fragment } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';

import type { UserView } from '../src/api.js';
import { Chart, type Line } from './chart.tsx';
import { Findings } from './findings.tsx';
import { formatTime } from './format.ts';
import { KeyList } from './key-list.tsx';
import { KeyPanel } from './key-panel.tsx';
import { NodeTable } from './node-table.tsx';
import { may } from './permissions.ts';
import { QueueList } from './queue-list.tsx';
import { recall, remember } from './remembered.ts';
import { RingPanel } from './ring-panel.tsx';
import { Summary } from './summary.tsx';
import { TopPanel, UsagePanel } from './usage-panels.tsx';
import { type Cluster, useCluster } from './use-cluster.ts';
import { useEditor } from './use-editor.ts';

export function App() {
  const { cluster, failure } = useCluster();
  const user = cluster?.overview.user;
  return (
    <>
      <header>
        <h1>kv console</h1>
        <p class="muted">
          {cluster && `cluster ${cluster.overview.clusterId.slice(0, 8)}, seen from ${cluster.overview.self}`}
        </p>
        {user && (
          <span>
            Logged in as <strong>{user.name}</strong>
          </span>
        )}
        <ThemeChoice />
      </header>
      {user && <Permissions {...user} />}
      {failure !== undefined && (
        <p role="alert" class="alert">
          {failure} {cluster && `The figures are of ${formatTime(cluster.overview.nowMs)}.`} Trying again.
        </p>
      )}
      {cluster === undefined ? (
        <p class="muted">Asking the nodes…</p>
      ) : (
        <Panels cluster={cluster} isStale={failure !== undefined} />
      )}
    </>
  );
}

function Panels({ cluster, isStale }: { readonly cluster: Cluster; readonly isStale: boolean }) {
  const { user, nowMs } = cluster.overview;
  const [partition, setPartition] = useState(0);
  const editing = useEditor(user);
  const mayRead = may(user, 'read');
  return (
    <main class={isStale ? 'stale' : undefined}>
      <Findings {...cluster.overview} isStale={isStale} />
      <NodeTable {...cluster} />
      <Summary {...cluster} />
      <div class="charts">
        {Object.entries(charts).map(([title, lines]) => (
          <Chart key={title} title={title} lines={lines} samples={cluster.samples} />
        ))}
      </div>
      {mayRead && <QueueList queues={cluster.overview.queues ?? []} user={user} />}
      <div class="halves">
        {mayRead ? (
          <KeyList nowMs={nowMs} opened={editing.editor.key} onOpen={editing.open} />
        ) : (
          <p class="card muted">No keys are shown, because you have no read permission.</p>
        )}
        <div class="stack">
          {mayRead && <KeyPanel {...editing} user={user} onPartition={setPartition} />}
          <RingPanel {...cluster} partition={partition} onPartition={setPartition} />
        </div>
      </div>
      {mayRead && (
        <div class="usage">
          <UsagePanel />
          <TopPanel />
        </div>
      )}
    </main>
  );
}

function Permissions(user: UserView) {
  const verbs = { read: 'read', write: 'write', admin: 'administer' } as const;
  const rights = (['read', 'write', 'admin'] as const).filter((right) => user[right].length > 0);
  return (
    <p class="muted permissions">
      {rights.length === 0 && 'You may neither read nor write keys.'}
      {rights.map((right) => (
        <span key={right}>
          You may {verbs[right]} {user[right].includes('') ? 'all keys' : 'keys that begin with '}
          {user[right].map((prefix, index) => (
            <Fragment key={prefix}>
              {index > 0 && ', '}
              {prefix !== '' && <code dir="auto">{prefix}</code>}
            </Fragment>
          ))}
          .{' '}
        </span>
      ))}
    </p>
  );
}

const [blue, green, amber, red] = ['#3b82f6', '#0d9f7e', '#d08700', '#e5484d'] as const;

const charts: Readonly<Record<string, readonly Line[]>> = {
  'Operations a second': [
    ['reads', blue],
    ['writes', green],
    ['errors', red],
    ['refused', amber],
  ],
  'Latency in the nodes, ms': [
    ['p50', blue],
    ['p95', green],
    ['p99', amber],
  ],
  'Upkeep, records a second': [
    ['repaired', blue],
    ['purged', green],
  ],
};

function ThemeChoice() {
  const [theme, setTheme] = useState(() => recall('localStorage', 'theme') ?? 'system');
  useLayoutEffect(() => document.documentElement.setAttribute('data-theme', theme), [theme]);
  const choose = (chosen: string): void => {
    setTheme(chosen);
    remember('localStorage', 'theme', chosen);
  };
  return (
    <select aria-label="Theme" value={theme} onChange={(event) => choose(event.currentTarget.value)}>
      <option value="system">System theme</option>
      <option value="light">Light</option>
      <option value="dark">Dark</option>
    </select>
  );
}
