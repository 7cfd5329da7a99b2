import { URL } from 'node:url';

import { type Endpoint, parseEndpoint } from '@kv/streams';

import { StartFailure } from '../errors.js';

/** Returns whether the host means all addresses of the machine: `0.0.0.0`, `::`, or another spelling of them. */
export function isWildcard(host: string): boolean {
  return wildcards.has(canonical(host));
}

/** Returns whether only this machine can reach the host. */
export function isLoopback(host: string): boolean {
  return /^(localhost\.?|127(\.\d+){3}|\[::1\]|\[::ffff:7f[\da-f]{2}:[\da-f]+\])$/.test(canonical(host));
}

function canonical(host: string): string {
  const url = `http://${host.includes(':') ? `[${host}]` : host}`;
  return URL.canParse(url) ? new URL(url).hostname : '';
}

const wildcards = new Set(['0.0.0.0', '[::]', '[::ffff:0:0]']);

/** @throws StartFailure `usage` for a wildcard address, at which other machines would reach themselves */
export function refuseWildcard(flag: string, address: string): void {
  const endpoint: Endpoint | undefined = parseEndpoint(address);
  if (endpoint === undefined || !isWildcard(endpoint.host)) return;
  throw new StartFailure(
    'usage',
    `${flag}: expected an address at which other machines reach this node, got ${address}, which stands for all addresses of a machine; only --host accepts such a wildcard`,
  );
}
