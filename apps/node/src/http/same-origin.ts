/** Keeps other web pages from using the port through the browser of somebody who can reach it. */
import { isIP } from 'node:net';

import { isLoopback } from '@kv/access';

import type { HttpRequest, Route } from './http.js';

/**
 * Returns why the request may come from a foreign web page, or undefined if it does not.
 *
 * @param ownNames the host names under which the node is known, in lower case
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
  // A form cannot send this content type, and a script of another origin needs a CORS permission that it never gets.
  const isJson = /^application\/json\s*(;|$)/i.test(header('content-type') ?? '');
  return method === 'POST' && !isJson ? 'expected the content type application/json' : undefined;
}
