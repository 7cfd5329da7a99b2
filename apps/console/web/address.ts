/**
 * The page's address keeps the listed page, the open key and the open queue, for a reload, a link and the Back button. They are in its fragment,
 * which a browser sends to no node or proxy.
 */
type Name = 'prefix' | 'escapedPrefix' | 'after' | 'key' | 'escaped' | 'queue';

let last = current();
const followers = new Set<(before: URLSearchParams) => void>();

addEventListener('popstate', () => {
  const before = last;
  last = current();
  for (const follow of followers) follow(before);
});

/** Calls `show` now, and whenever the user goes to an address that differs in these parts. Returns a function that ends this. */
export function followAddress(names: readonly Name[], show: (address: URLSearchParams) => void): () => void {
  const follow = (before: URLSearchParams): void => {
    if (names.some((name) => before.get(name) !== last.get(name))) show(last);
  };
  show(last);
  followers.add(follow);
  return () => followers.delete(follow);
}

/**
 * Sets the given parts of the address, and removes those that are undefined. If that changes it, the history gets a new entry.
 *
 * @param state the entry's `history.state`, which survives a reload but is no part of a link
 */
export function goTo(parts: Partial<Record<Name, string | undefined>>, state: unknown = history.state): void {
  const address = current();
  const changes = Object.entries(parts).filter(([name, text]) => address.get(name) !== (text ?? null));
  if (changes.length === 0) return;
  for (const [name, text] of changes) {
    if (text === undefined) address.delete(name);
    else address.set(name, text);
  }
  history.pushState(state, '', `#${address.toString()}`);
  last = address;
}

function current(): URLSearchParams {
  return new URLSearchParams(location.hash.slice(1));
}
