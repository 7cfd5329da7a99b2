import { useLayoutEffect, useState } from 'preact/hooks';

import type { KeyText, ListRequest } from '../src/api.js';
import { followAddress, goTo } from './address.ts';
import { KeyForm } from './key-form.tsx';
import { KeyTable, type KeyTableProps } from './key-table.tsx';
import { type Listing, useListing } from './use-listing.ts';

type KeyListProps = Omit<KeyTableProps, 'rows'>;

interface Place {
  readonly request: ListRequest;
  /** The `after` of each earlier page. A link to a later page does not tell them. */
  readonly earlier: readonly (string | undefined)[] | undefined;
}

/** Lists nothing before it is asked to: the first listing makes the nodes put their keys in order, which takes time and memory. */
export function KeyList(props: KeyListProps) {
  const [typed, setTyped] = useState<KeyText>({ key: '' });
  const [place, setPlace] = useState<Place>();
  useLayoutEffect(
    () =>
      followAddress(['prefix', 'escapedPrefix', 'after'], (address) => {
        const prefix = address.get('prefix');
        const isEscaped = address.has('escapedPrefix');
        const after = address.get('after') ?? undefined;
        const earlier = after === undefined ? [] : ((history.state ?? undefined) as Place['earlier']);
        setTyped({ key: prefix ?? '', isEscaped });
        setPlace(prefix === null ? undefined : { request: { prefix, isEscaped, after }, earlier });
      }),
    [],
  );
  const turnTo = (next: Place): void => {
    const { prefix, isEscaped, after } = next.request;
    goTo({ prefix, escapedPrefix: isEscaped === true ? '' : undefined, after }, next.earlier ?? null);
    setPlace(next);
  };
  return (
    <section class="card stack key-list" aria-label="Keys">
      <h2>Keys</h2>
      <KeyForm
        label="Prefix"
        value={typed}
        onChange={(change) => setTyped({ ...typed, ...change })}
        onSubmit={() => turnTo({ request: { prefix: typed.key, isEscaped: typed.isEscaped }, earlier: [] })}
      >
        <button class="primary">List</button>
      </KeyForm>
      {place === undefined ? (
        <p class="muted">
          Lists the keys that begin with the prefix, and keeps the list live. An empty prefix lists all keys
          that you may read.
        </p>
      ) : (
        <Pages {...props} {...place} onTurn={turnTo} />
      )}
    </section>
  );
}

interface PagesProps extends KeyListProps, Place {
  readonly onTurn: (place: Place) => void;
}

function Pages({ request, earlier, onTurn, ...table }: PagesProps) {
  const listing = useListing(request);
  const { rows, next } = listing.page ?? {};
  const previous = { request: { ...request, after: earlier?.at(-1) }, earlier: earlier?.slice(0, -1) ?? [] };
  const following = { request: { ...request, after: next }, earlier: earlier && [...earlier, request.after] };
  return (
    <>
      <nav class="row" aria-label="Pages">
        <Turn
          name={earlier ? 'Previous' : 'First'}
          to={earlier?.length === 0 ? undefined : previous}
          onTurn={onTurn}
        />
        <span class="muted">{earlier ? `Page ${earlier.length + 1}` : 'A later page'}</span>
        <Turn name="Next" to={next === undefined ? undefined : following} onTurn={onTurn} />
      </nav>
      <div role="status">
        <State {...listing} />
      </div>
      {rows !== undefined && rows.length > 0 && <KeyTable {...table} rows={rows} />}
      {rows?.length === 0 && <p>{emptyText(request)}</p>}
    </>
  );
}

interface TurnProps extends Pick<PagesProps, 'onTurn'> {
  readonly name: string;
  /** The place is undefined if there is no such page. */
  readonly to: Place | undefined;
}

/** The button is never `disabled`, because that would drop the keyboard focus while the next page loads. */
function Turn({ name, to, onTurn }: TurnProps) {
  return (
    <button aria-disabled={to === undefined} onClick={() => to && onTurn(to)}>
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

function emptyText({ prefix, isEscaped, after }: ListRequest): string {
  if (after !== undefined) return 'No more keys follow the previous page.';
  if (isEscaped !== true && prefix.includes('\\'))
    return 'No key begins with this prefix. If its backslashes are escapes, tick "Escaped".';
  return prefix === '' ? 'There are no keys.' : 'No key begins with this prefix.';
}
