import { nameOfType } from '@kv/arguments';
import { KvError } from '@kv/errors';
import { type Endpoint, formatEndpoint, listItems, parseEndpoint, withoutSecrets } from '@kv/streams';

import { checkedText } from '../arguments/checks.js';
import type { SecurityOptions } from '../options.js';

export interface ResolvedEndpoints extends SecurityOptions {
  /** Has each endpoint once, as `host:port`. */
  readonly endpoints: string[];
}

const urlStart = /^(kvs?):\/\/(?::(.*)@)?/i;
const forms = 'host:port (an IPv6 host in brackets), nor a URL like kv://:TOKEN@a:1,b:2, or kvs://… for TLS';

/**
 * Parses lists of endpoints, or URLs like `kvs://:TOKEN@a:1,b:2`, and merges what the URLs say into the security options. A token and
 * TLS apply to all endpoints.
 *
 * @throws KvError `invalid-argument`, which shows no secret
 */
export function resolveEndpoints(
  endpoints: string | readonly string[],
  { tls, token }: SecurityOptions = {},
): ResolvedEndpoints {
  const items = itemsOf(endpoints);
  const addresses = new Set<string>();
  let isInUrl = false;
  for (const [index, item] of items.entries()) {
    const [start = '', scheme, encodedToken] = urlStart.exec(item) ?? [];
    isInUrl ||= scheme !== undefined;
    const address = isInUrl ? item.slice(start.length).replace(/\/$/, '') : item;
    // A token that has lost its `:` and `@` is a valid host name, which would reach the name server and every error.
    const parsed = withoutSecrets(address) === address ? parseEndpoint(address) : undefined;
    if (parsed === undefined) throw malformed(items, index);
    addresses.add(formatEndpoint(parsed));
    if (encodedToken) token = onlyToken(decoded(encodedToken), token);
    if (scheme?.toLowerCase() !== 'kvs') continue;
    if (tls === false) throw invalid('kvs:// demands TLS, but the option tls is false');
    tls ??= true;
  }
  return { endpoints: [...addresses], tls, token };
}

/** Returns only the addresses. To connect, use `resolveEndpoints`, which keeps a URL's token and its demand for TLS. */
export function parseEndpoints(endpoints: string | readonly string[]): string[] {
  return resolveEndpoints(endpoints).endpoints;
}

/** Checks one endpoint, and returns it as `host:port`. */
export function checkedEndpoint(endpoint: string): string {
  return formatEndpoint(hostAndPort(endpoint));
}

export function hostAndPort(endpoint: string): Endpoint {
  const parsed = parseEndpoint(checkedText(endpoint, 'endpoints'));
  if (parsed !== undefined) return parsed;
  throw invalid(
    `${mayHoldSecret(endpoint) ? "the node's address" : JSON.stringify(endpoint)} is not host:port`,
  );
}

function itemsOf(endpoints: string | readonly string[]): string[] {
  const lists: unknown = typeof endpoints === 'string' ? [endpoints] : endpoints;
  if (!Array.isArray(lists)) {
    throw new TypeError(`endpoints: a string or an array of them is needed, not ${nameOfType(endpoints)}`);
  }
  const items = lists.flatMap((list: unknown) => listItems(checkedText(list, 'endpoints')));
  if (items.length > 0) return items;
  throw invalid('at least one host:port is needed, the list is empty');
}

function decoded(token: string): string {
  try {
    return decodeURIComponent(token);
  } catch {
    throw invalid("the URL's token is not percent-encoded correctly; write % as %25");
  }
}

function onlyToken(ofUrl: string, other: unknown): string {
  // A token that was read from a file ends with a line break.
  if (other === undefined || (typeof other === 'string' && other.trim() === ofUrl)) return ofUrl;
  throw invalid("the URL's token differs from another token that was given; give only one");
}

/** One suspicious item hides all, because a comma or a space in a token spreads it over several items. */
function malformed(items: readonly string[], index: number): KvError {
  return items.some(mayHoldSecret)
    ? invalid(`address ${index + 1} is not ${forms}. It is not shown, because it may hold a secret`)
    : invalid(`${JSON.stringify(items[index])} is not ${forms}`);
}

function mayHoldSecret(item: string): boolean {
  const isBareUrl = /^\w+:\/\/[\w.-]+:\d+\/?$/.test(item);
  return withoutSecrets(item) !== item || (!isBareUrl && /[@/\\?#=%]|^:[^:]|^kvs?:\D/i.test(item));
}

function invalid(problem: string): KvError {
  return new KvError('invalid-argument', `endpoints: ${problem}`);
}
