/**
 * The page's address keeps the listed prefix and the open key for a reload or a link. They are in its fragment, which a
 * browser sends to no node or proxy.
 */
type Name = 'prefix' | 'key' | 'escaped';

/** Calls `show` now, and whenever the user goes to another fragment. Returns a function that ends this. */
export function followAddress(show: (address: URLSearchParams) => void): () => void {
  const look = (): void => show(current());
  look();
  addEventListener('hashchange', look);
  return () => removeEventListener('hashchange', look);
}

/** Sets the given parts of the address, and removes those that are undefined. */
export function setInAddress(parts: Partial<Record<Name, string | undefined>>): void {
  const address = current();
  for (const [name, text] of Object.entries(parts)) {
    if (text === undefined) address.delete(name);
    else address.set(name, text);
  }
  history.replaceState(null, '', `#${address.toString()}`);
}

function current(): URLSearchParams {
  return new URLSearchParams(location.hash.slice(1));
}
