/** Keeps other web pages from using the port through the browser of somebody who can reach it. */
import { isIP } from 'node:net';

import { isLoopback } from '../configuration/wildcard.js';
import type { HttpRequest, Route } from './http.js';

/**
 * Why the request may be another page's; undefined if it is not.
 *
 * @param ownNames host names under which the node is known, in lower case
 */
export function foreignness(
  { header, remote, path }: HttpRequest,
  { action, method }: Route,
  ownNames: readonly string[],
): string | undefined {
  if (action === 'health') return undefined;
  const host = header('host')?.toLowerCase() ?? '';
  const name = host.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1');
  // A page can point its own name at this address (DNS rebinding), but TLS fails then. Scrapers elsewhere use names of their own.
  const isAnyNameFine = remote.isEncrypted || (action === 'metrics' && !isLoopback(remote.address));
  if (!isAnyNameFine && isIP(name) === 0 && name !== 'localhost' && !ownNames.includes(name)) {
    return 'without TLS this port answers only under an IP address, localhost, or the name of the node';
  }
  const origin = header('origin');
  const isOwnOrigin = origin === undefined || origin === `http://${host}` || origin === `https://${host}`;
  // Other pages may link to the console.
  const isOwnSite = path === '/' || ['same-origin', 'none', undefined].includes(header('sec-fetch-site'));
  if (!isOwnOrigin || !isOwnSite) return 'other web pages may not use this port';
  // No form can send this type, and no script of another origin without a permission that it never gets.
  const isJson = /^application\/json\s*(;|$)/i.test(header('content-type') ?? '');
  return method === 'POST' && !isJson ? 'expected the content type application/json' : undefined;
}
