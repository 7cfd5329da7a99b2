import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';

import type { KeyText, PrefixText, Ranking, TopView, UsageView } from '../src/api.js';
import { formatBytes, formatCount } from './format.ts';
import { KeyForm } from './key-form.tsx';
import { request } from './request.ts';

export function UsagePanel() {
  return (
    <Panel<UsageView>
      title="Memory usage"
      route="usage"
      hint="Shows the largest prefixes and keys that you may read."
    >
      {({ total, prefixes, keys, quotas, sampledKeys, ...bounds }) => (
        <>
          <Figures
            titles={['Prefix', 'Keys', 'Memory', 'No expiry']}
            rows={[total, ...prefixes].map((row) => [
              nameOf(row),
              formatCount(row.keys),
              formatBytes(row.bytes),
              percentOf(row.bytesWithoutExpiry, row.bytes),
            ])}
          />
          <Unlisted prefixes={prefixes} {...bounds} />
          <Figures
            titles={['Key', 'Memory']}
            rows={keys.map((row) => [nameOf(row), formatBytes(row.bytes)])}
          />
          <Figures
            titles={['Quota', 'Used', 'Limit', 'Full', 'Fullest on']}
            rows={quotas.map(({ prefix, usedBytes, bytesMax, member }) => [
              prefix,
              formatBytes(usedBytes),
              formatBytes(bytesMax),
              percentOf(usedBytes, bytesMax),
              member,
            ])}
          />
          <p class="muted">
            Each key counts once, without its copies.
            {sampledKeys !== undefined &&
              ` Prefixes are estimated from a sample of ${formatCount(sampledKeys)} keys.`}
          </p>
        </>
      )}
    </Panel>
  );
}

export function TopPanel() {
  const rowOf = (row: TopView['total']) => [
    nameOf(row),
    rateOf(row.readsPerSecond),
    rateOf(row.writesPerSecond),
  ];
  return (
    <Panel<TopView>
      title="Busy now"
      route="top"
      hint="Watches for a second, and shows the busiest prefixes and keys that you may read."
    >
      {({ total, prefixes, keys, users, sampledOperations }) => (
        <>
          <Figures titles={['Prefix', 'Reads/s', 'Writes/s']} rows={[total, ...prefixes].map(rowOf)} />
          <Figures titles={['Key', 'Reads/s', 'Writes/s']} rows={keys.map(rowOf)} />
          <Figures
            titles={['User', 'Operations/s', 'Refused/s']}
            rows={users.map((user) => [
              user.name,
              rateOf(user.operationsPerSecond),
              rateOf(user.refusalsPerSecond),
            ])}
          />
          {sampledOperations !== undefined && (
            <p class="muted">
              Prefixes and keys are estimated from a sample of {formatCount(sampledOperations)} operations.
            </p>
          )}
        </>
      )}
    </Panel>
  );
}

interface PanelProps<View> {
  readonly title: string;
  readonly route: 'usage' | 'top';
  readonly hint: string;
  readonly children: (view: View) => ComponentChildren;
}

/** Asks only when its button is pressed, because every member works for the answer. */
function Panel<View extends Ranking<object>>({ title, route, hint, children }: PanelProps<View>) {
  const [typed, setTyped] = useState<KeyText>({ key: '' });
  const [{ view, failure, isAsking }, setState] = useState<{
    view?: View;
    failure?: string;
    isAsking?: true;
  }>({});
  const onSubmit = (): void => {
    if (isAsking) return;
    setState((state) => ({ ...state, isAsking: true }));
    request<View>(route, { prefix: typed.key, isEscaped: typed.isEscaped } satisfies PrefixText).then(
      (answer) => setState({ view: answer }),
      (error: unknown) => setState({ failure: (error as Error).message }),
    );
  };
  return (
    <section class="card stack" aria-label={title}>
      <h2>{title}</h2>
      <KeyForm
        label="Starts with"
        value={typed}
        onChange={(change) => setTyped({ ...typed, ...change })}
        onSubmit={onSubmit}
      >
        <button class="primary" aria-disabled={isAsking}>
          Measure
        </button>
      </KeyForm>
      {failure !== undefined && (
        <p role="alert" class="alert">
          {failure}
        </p>
      )}
      {view === undefined ? <p class="muted">{hint}</p> : children(view)}
      {view !== undefined && view.missingMembers.length > 0 && (
        <p class="warn">No answer from {view.missingMembers.join(', ')}.</p>
      )}
    </section>
  );
}

/** A table whose first column names the row. It is left out if it has no rows. */
export function Figures({
  titles,
  rows,
}: {
  readonly titles: readonly string[];
  readonly rows: readonly string[][];
}) {
  if (rows.length === 0) return null;
  return (
    <div class="scroll">
      <table>
        <thead>
          <tr>
            {titles.map((title, column) => (
              <th key={title} class={column === 0 ? undefined : 'number'}>
                {title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map(([name, ...figures], index) => (
            <tr key={index}>
              <th scope="row" dir="auto">
                {name}
              </th>
              {figures.map((figure, column) => (
                <td key={column} class="number">
                  {figure}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

const nameOf = ({ key }: KeyText): string => key || '(all)';
const rateOf = (perSecond: number): string => formatCount(Math.round(perSecond));
const percentOf = (part: number, whole: number): string =>
  `${Math.round((100 * part) / Math.max(1, whole))} %`;

/**
 * The bound of all levels is left out if the first level's says as much, or if it exceeds every listed
 * prefix.
 */
function Unlisted({
  prefixes,
  firstLevelUnlistedBytesMax: firstLevel,
  unlistedBytesMax: anyLevel,
}: Pick<UsageView, 'prefixes' | 'firstLevelUnlistedBytesMax' | 'unlistedBytesMax'>) {
  const sentence = (which: string, bytesMax: number) => (
    <p class="muted">
      Each other prefix{which} takes at most about {formatBytes(bytesMax)}.
    </p>
  );
  const saysMore = (bytesMax: number): boolean =>
    firstLevel === undefined || (bytesMax > firstLevel && prefixes.some(({ bytes }) => bytes > bytesMax));
  return (
    <>
      {firstLevel !== undefined && sentence(' of the first level', firstLevel)}
      {anyLevel !== undefined && saysMore(anyLevel) && sentence(', even within a listed one,', anyLevel)}
    </>
  );
}
