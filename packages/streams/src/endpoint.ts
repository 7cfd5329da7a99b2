import { URL } from 'node:url';

/** Where a node listens or is reached. An IPv6 host is held without its brackets. */
export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/** The port of an endpoint that names none. */
export const portDefault = 50_051;
export const portMax = 65_535;

/** Describes what `parseEndpoint` accepts, for error messages. */
export const endpointForm = 'host:port (an IPv6 host in brackets; TLS is an option, not a scheme)';

/** A final dot marks a fully qualified name, as Kubernetes writes it. It is kept, because the resolver needs it. */
const hostName = /^[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?\.?$/;

/** Matches a URL that has nothing after its port. */
const urlForm = /^(?:(?:http|grpc|h2c|tcp|kv):\/\/|dns:\/\/\/)([^/]*)\/?$/i;

/**
 * Parses `host:port` as people type it: with white space around it, as a URL, without the port, or with an IPv6 host with or
 * without brackets. Returns `undefined` if the text is malformed or ambiguous. For example, `::1:5000` may be an address, or end
 * in a port.
 *
 * @param portIfNone The default port. With 0 the text has to name one.
 */
export function parseEndpoint(text: string, portIfNone = portDefault): Endpoint | undefined {
  const trimmed = text.trim();
  const authority = urlForm.exec(trimmed)?.[1] ?? trimmed;
  const [, hostBefore = '', port] = /^(.*):(\d{1,5})$/.exec(authority) ?? [];
  const isPortAlone = /^\d+$/.test(authority);
  const [reading, another] = [
    isPortAlone ? undefined : endpointOf(authority, portIfNone),
    endpointOf(hostBefore, Number(port)),
  ].filter((endpoint) => endpoint !== undefined);
  return another === undefined ? reading : undefined;
}

function endpointOf(hostText: string, port: number): Endpoint | undefined {
  const host = parseHost(hostText);
  return host !== undefined && port >= 1 && port <= portMax ? { host, port } : undefined;
}

/** Parses a host without a port, as `--host` takes it: a name, an IPv4 address, or an IPv6 address with or without brackets. */
export function parseHost(text: string): string | undefined {
  const trimmed = text.trim();
  const bracketed = /^\[(.+)\]$/.exec(trimmed)?.[1];
  const host = bracketed ?? trimmed;
  if (isIPv6(host)) return host;
  return bracketed === undefined && hostName.test(host) ? host : undefined;
}

function isIPv6(host: string): boolean {
  const [address, zone] = host.split(/%(.*)/s, 2);
  return (
    /^[0-9A-Fa-f:.]+$/.test(address!) && /^[\w.-]+$/.test(zone ?? '-') && URL.canParse(`http://[${address}]`)
  );
}

/** Formats an endpoint as `host:port`, with an IPv6 host in brackets. */
export function formatEndpoint({ host, port }: Endpoint): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Splits a list at commas, semicolons, white space and line breaks, and drops empty items. */
export function listItems(text: string): string[] {
  return text.split(/[\s,;]+/).filter((item) => item !== '');
}
