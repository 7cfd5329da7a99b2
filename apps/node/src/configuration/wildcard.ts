import { type Endpoint, parseEndpoint } from '@kv/streams';

import { StartFailure } from '../errors.js';

/** All addresses of a machine, for who listens: `0.0.0.0`, `::`, and whatever else is written for them. */
export function isWildcard(host: string): boolean {
  return wildcards.has(canonical(host));
}

/** Only this machine reaches it. */
export function isLoopback(host: string): boolean {
  return /^(localhost\.?|127(\.\d+){3}|\[::1\]|\[::ffff:7f[\da-f]{2}:[\da-f]+\])$/.test(canonical(host));
}

function canonical(host: string): string {
  const url = `http://${host.includes(':') ? `[${host}]` : host}`;
  return URL.canParse(url) ? new URL(url).hostname : '';
}

const wildcards = new Set(['0.0.0.0', '[::]', '[::ffff:0:0]']);

/** @throws StartFailure `usage` for an address at which others would reach themselves */
export function refuseWildcard(flag: string, address: string): void {
  const endpoint: Endpoint | undefined = parseEndpoint(address);
  if (endpoint === undefined || !isWildcard(endpoint.host)) return;
  throw new StartFailure(
    'usage',
    `${flag}: expected an address at which other machines reach this node, got ${address}, which means all addresses of whoever uses it; only --host takes it`,
  );
}
