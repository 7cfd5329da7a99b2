import { URL } from 'node:url';

/**
 * Returns whether the host means all addresses of the machine: `0.0.0.0`, `::`, or another spelling of them.
 */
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
