/** Where a node listens or is reached. An IPv6 host is held without its brackets. */
export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/** Of an endpoint that names none. */
export const portDefault = 50_051;
export const portMax = 65_535;

/** What `parseEndpoint` wants, for the message that refuses something else. */
export const endpointForm = 'host:port (an IPv6 host in brackets; TLS is an option, not a scheme)';

/** A dot at the end says that the name is complete, as Kubernetes writes it; the resolver wants to see it. */
const hostName = /^[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?\.?$/;

/** Of an URL, without anything behind the port. */
const urlForm = /^(?:(?:http|grpc|h2c|tcp|kv):\/\/|dns:\/\/\/)([^/]*)\/?$/i;

/**
 * `host:port` as people type it: with white space around it, as an URL, without the port, an IPv6 host with or without its
 * brackets. Undefined for what is none, and for what could be two: `::1:5000` has a port at its end, or is an address.
 *
 * @param portIfNone 0: it has to name its port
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

/** A host by itself, as `--host` takes it: a name, an IPv4 address, an IPv6 address with or without brackets. */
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

/** The form that `parseEndpoint` reads: an IPv6 host in brackets. */
export function formatEndpoint({ host, port }: Endpoint): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/** The items of a list as people keep it: between them commas, semicolons, white space or lines, also at its ends. */
export function listItems(text: string): string[] {
  return text.split(/[\s,;]+/).filter((item) => item !== '');
}
