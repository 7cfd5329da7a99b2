import { useLayoutEffect, useRef, useState } from 'preact/hooks';

import type { ListRequest } from '../src/api.js';
import { followAddress, setInAddress } from './address.ts';
import { KeyTable, type KeyTableProps } from './key-table.tsx';
import { type Listing, useListing } from './use-listing.ts';

type KeyListProps = Omit<KeyTableProps, 'rows'>;

/** Lists nothing before it is asked to: the first listing makes the nodes put their keys in order, which takes time and memory. */
export function KeyList(props: KeyListProps) {
  const prefix = useRef<HTMLInputElement>(null);
  /** The requests of all pages up to the one that is shown. */
  const [trail, setTrail] = useState<readonly ListRequest[]>([]);
  useLayoutEffect(
    () =>
      followAddress((address) => {
        const listed = address.get('prefix');
        prefix.current!.value = listed ?? '';
        setTrail(listed === null ? [] : [{ prefix: listed }]);
      }),
    [],
  );
  const onSubmit = (event: SubmitEvent): void => {
    event.preventDefault();
    setInAddress({ prefix: prefix.current!.value });
    setTrail([{ prefix: prefix.current!.value }]);
  };
  return (
    <section class="card stack key-list" aria-label="Keys">
      <h2>Keys</h2>
      <form class="row" onSubmit={onSubmit}>
        <label>
          Prefix
          <input ref={prefix} autocomplete="off" autocapitalize="off" spellcheck={false} />
        </label>
        <button class="primary">List</button>
      </form>
      {trail.length === 0 ? (
        <p class="muted">
          Lists the keys that begin with the prefix, and keeps the list live. An empty prefix lists all keys
          that you may read.
        </p>
      ) : (
        <Pages {...props} trail={trail} onTrail={setTrail} />
      )}
    </section>
  );
}

interface PagesProps extends KeyListProps {
  readonly trail: readonly ListRequest[];
  readonly onTrail: (trail: readonly ListRequest[]) => void;
}

function Pages({ trail, onTrail, ...table }: PagesProps) {
  const request = trail.at(-1)!;
  const listing = useListing(request);
  const { rows, next } = listing.page ?? {};
  return (
    <>
      <nav class="row" aria-label="Pages">
        <Turn name="Previous" to={trail.length === 1 ? undefined : trail.slice(0, -1)} onTrail={onTrail} />
        <span class="muted">Page {trail.length}</span>
        <Turn
          name="Next"
          to={next === undefined ? undefined : [...trail, { ...request, after: next }]}
          onTrail={onTrail}
        />
      </nav>
      <div role="status">
        <State {...listing} />
      </div>
      {rows !== undefined && rows.length > 0 && <KeyTable {...table} rows={rows} />}
      {rows?.length === 0 && <p>{emptyText(request)}</p>}
    </>
  );
}

interface TurnProps extends Pick<PagesProps, 'onTrail'> {
  readonly name: string;
  /** The trail that leads to the page, or undefined if there is no such page. */
  readonly to: PagesProps['trail'] | undefined;
}

/** The button is never `disabled`, because that would drop the keyboard focus while the next page loads. */
function Turn({ name, to, onTrail }: TurnProps) {
  return (
    <button aria-disabled={to === undefined} onClick={() => to && onTrail(to)}>
      {name}
    </button>
  );
}

function State({ state, page, reason }: Listing) {
  switch (state) {
    case 'loading':
      return <p class="state muted">{page === undefined ? 'Listing…' : 'Not live yet…'}</p>;
    case 'live':
      return <p class="state good">Live</p>;
    case 'stale':
      return page === undefined ? (
        <p class="alert">
          The keys cannot be listed. Trying again.
          <br />
          {reason}
        </p>
      ) : (
        <>
          <p class="state warn">Not live: the list may be out of date. Trying again.</p>
          <p class="muted">{reason}</p>
        </>
      );
    case 'refused':
      return <p class="alert">{reason}</p>;
  }
}

function emptyText({ prefix, after }: ListRequest): string {
  if (after !== undefined) return 'No more keys follow the previous page.';
  return prefix === '' ? 'There are no keys.' : 'No key begins with this prefix.';
}
