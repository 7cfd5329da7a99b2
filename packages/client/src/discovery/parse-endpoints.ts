import { nameOfType } from '@kv/arguments';
import { KvError } from '@kv/errors';
import { type Endpoint, endpointForm, formatEndpoint, listItems, parseEndpoint } from '@kv/streams';

/**
 * Parses one or more lists of endpoints, and returns each endpoint once, as `host:port`. Throws a `KvError` that names the first
 * malformed one.
 */
export function parseEndpoints(endpoints: string | readonly string[]): string[] {
  const lists: unknown = typeof endpoints === 'string' ? [endpoints] : endpoints;
  if (!Array.isArray(lists)) {
    throw new TypeError(`endpoints: a string or an array of them is needed, not ${nameOfType(endpoints)}`);
  }
  const items = lists.flatMap((list: unknown) => listItems(checkedText(list)));
  if (items.length > 0) return [...new Set(items.map(checkedEndpoint))];
  throw new KvError('invalid-argument', 'endpoints: at least one host:port is needed, the list is empty');
}

/** Checks one endpoint, and returns it as `host:port`. */
export function checkedEndpoint(endpoint: string): string {
  return formatEndpoint(hostAndPort(endpoint));
}

export function hostAndPort(endpoint: string): Endpoint {
  const parsed = parseEndpoint(checkedText(endpoint));
  if (parsed !== undefined) return parsed;
  throw new KvError('invalid-argument', `endpoints: ${JSON.stringify(endpoint)} is not ${endpointForm}`);
}

function checkedText(endpoint: unknown): string {
  if (typeof endpoint === 'string') return endpoint;
  throw new TypeError(`endpoints: a string is needed, not ${nameOfType(endpoint)}`);
}
