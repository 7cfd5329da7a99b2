import { endpointForm, formatEndpoint, listItems, parseEndpoint } from '@kv/streams';

/** One member, as `--peers` names it. */
export interface Peer {
  readonly id: string;
  /** The address is host:port, with an IPv6 host in brackets. It is empty in a cluster of one, where no peer needs it. */
  readonly address: string;
}

const idPattern = /^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/;
export const idExpectation =
  'an id of 1 to 64 letters, digits, dots, dashes or underscores, beginning with a letter or digit';

/** Member numbers take 16 bits of a version, and 0 means nobody. */
export const peersMax = 65_535;

export function isNodeId(text: string): boolean {
  return idPattern.test(text);
}

/**
 * Parses `id@host:port,id@host:port`. The result is sorted by id, which is the order in which members are numbered.
 *
 * @returns the peers, or a sentence that says what is wrong with the text
 */
export function parsePeerList(text: string): readonly Peer[] | string {
  const peers: Peer[] = [];
  const items = listItems(text.replaceAll(/\s*@\s*/g, '@'));
  for (const item of items.length === 0 ? [text] : items) {
    const at = item.indexOf('@');
    const id = item.slice(0, Math.max(at, 0));
    const endpoint = parseEndpoint(item.slice(at + 1));
    if (at < 0 || !isNodeId(id) || endpoint === undefined) {
      return `expected id@host:port,..., each ${endpointForm}, got ${JSON.stringify(item)} in it`;
    }
    peers.push({ id, address: formatEndpoint(endpoint) });
  }
  return sortPeers(peers);
}

/** @returns the peers sorted by id, or a sentence that names the problem, such as a duplicate id or address */
export function sortPeers(peers: readonly Peer[]): readonly Peer[] | string {
  if (peers.length > peersMax) return `expected at most ${peersMax} peers, got ${peers.length}`;
  const sorted = [...peers].sort((a, b) => (a.id < b.id ? -1 : a.id > b.id ? 1 : 0));
  const addresses = new Map<string, string>();
  for (const [index, { id, address }] of sorted.entries()) {
    if (sorted[index - 1]?.id === id) return `expected every id once, got ${id} twice`;
    const other = addresses.get(address);
    if (other !== undefined) return `expected every address once, got ${address} for ${other} and ${id}`;
    addresses.set(address, id);
  }
  return sorted;
}

export function formatPeerList(peers: readonly Peer[]): string {
  return peers.map(({ id, address }) => (address === '' ? id : `${id}@${address}`)).join(',');
}
