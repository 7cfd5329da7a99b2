import { isLoopback } from '@kv/access';
import { type ClusterMember, type MemberChange, parseEndpoints } from '@kv/client';

import { shown } from '../terminal/format.js';

/**
 * Returns the lines that say how to start a member that was just added. The first one ends with the command.
 */
export function startAdvice(
  { add, remove = [] }: MemberChange & Required<Pick<MemberChange, 'add'>>,
  { members, isOpen }: { readonly members: readonly ClusterMember[]; readonly isOpen: boolean },
): string[] {
  const address = parseEndpoints(add.address)[0]!;
  const host = hostOf(address);
  const others = members.filter(({ id }) => id !== add.id);
  const staying = others.filter(({ id }) => !remove.includes(id));
  const unreachable = isLoopback(host) ? [] : others.filter((member) => isLoopback(hostOf(member.address)));
  const running = others.filter(({ state }) => state === 'up');
  const reachable = running.filter((member) => !unreachable.includes(member));
  const lasting = reachable.filter((member) => staying.includes(member) && member.role === undefined);
  const contact = (lasting[0] ?? reachable[0] ?? running[0])?.address ?? 'HOST:PORT';
  // A wildcard opens the node on every network of its machine. A name needs it, because Debian resolves a
  // machine's own name to loopback.
  const isName = !isLoopback(host) && !/^[\d.]+$|:/.test(host);
  const access = isOpen && !isLoopback(host) ? ' --open-access' : '';
  const command = `kv-node --id ${add.id} --host ${isName ? '0.0.0.0' : host} --join ${shellWord(contact)}${access}`;
  const lines = [
    `now start it at ${address}, with an empty data directory: ${command}`,
    'Add the flags that the other nodes have for TLS and users: --tls-*, --users and --cluster-secret.',
    `With TLS, its certificate must name ${host}. \`kv certs create DIR --renew --hosts LIST\` replaces the nodes' certificate, so LIST needs all their hosts.`,
    isName
      ? `If ${host} has only an IPv6 address, use --host :: instead.`
      : `If that machine does not have ${host} itself, as behind NAT or a proxy, use --host ${host.includes(':') ? '::' : '0.0.0.0'} instead.`,
  ];
  if (unreachable.length > 0) {
    const ids = shown(unreachable.map(({ id }) => id).join(', '));
    lines.push(
      `Other machines do not reach the loopback address of ${ids}. First restart each such node with --host and --advertise, and use its new address after --join.`,
    );
  }
  return lines;
}

/** Returns the host of `host:port`, without the brackets of an IPv6 address. */
function hostOf(address: string): string {
  return address.replace(/^\[|\]?:\d+$/g, '');
}

/** A shell takes the brackets of an IPv6 address for a pattern of file names, unless they are in quotes. */
function shellWord(address: string): string {
  return address.startsWith('[') ? `"${shown(address)}"` : shown(address);
}
