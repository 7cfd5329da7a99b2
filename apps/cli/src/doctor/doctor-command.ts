import type { ClusterDescription } from '@kv/client';
import { hasCode } from '@kv/errors';
import type { Command } from 'commander';

import type { Act, CommandContext } from '../command.js';
import { messageOf } from '../errors.js';
import { exitCodes } from '../exit-code.js';
import { shown } from '../format.js';
import { clusterFindings } from './cluster-findings.js';
import { type Examined, type Finding, problem, type Silent } from './finding.js';
import { nodeFindings } from './node-findings.js';

export function addDoctorCommand(program: Command, act: Act): void {
  program
    .command('doctor')
    .description('ask every member; tell what is wrong and what to do; exit code 3 for a problem')
    .action(
      act<object>(async (context) => {
        const { out, global, signal } = context;
        const findings = (await diagnose(context)).toSorted((a, b) => a.severity.localeCompare(b.severity));
        signal.throwIfAborted();
        const lines = findings.map(
          ({ severity, what, advice }) => `${severity}: ${shown(what)}\n  ${shown(advice)}`,
        );
        await out.line(
          global.json
            ? JSON.stringify(findings)
            : lines.join('\n') || 'All members serve, and nothing is wrong.',
        );
        return findings.some(({ severity }) => severity === 'problem') ? exitCodes.failed : exitCodes.ok;
      }),
    );
}

async function diagnose(context: CommandContext): Promise<readonly Finding[]> {
  const { client, global, signal } = context;
  let cluster: ClusterDescription;
  try {
    cluster = await client.describe({ signal });
  } catch (error) {
    const advice = hasCode(error, 'unauthenticated')
      ? 'Give a token by KV_TOKEN or --token-file, and a certificate by --tls-cert and --tls-key.'
      : 'Check that the nodes run, that --endpoints names them, and --tls-ca if they use TLS.';
    return [problem(messageOf(error), advice)];
  }
  // The endpoints too, since the members' own addresses may not be reachable from here.
  const addresses = new Set([...global.endpoints, ...cluster.members.map(({ address }) => address)]);
  const answers = await Promise.all([...addresses].map((address) => examine(address, context)));
  const examined = answers.filter((answer) => 'status' in answer);
  const nodes: Examined[] = [];
  const silent: Silent[] = [];
  for (const { id, address } of cluster.members) {
    const node = examined.find(({ status }) => status.id === id);
    const failure = answers
      .filter((answer) => 'reason' in answer)
      .find((answer) => answer.address === address);
    if (node === undefined)
      silent.push({ id, reason: failure?.reason ?? `another node answers at ${address}` });
    else nodes.push(node);
  }
  return [...clusterFindings(cluster, nodes, silent), ...nodes.flatMap((node) => [...nodeFindings(node)])];
}

async function examine(
  address: string,
  { client, io, signal }: CommandContext,
): Promise<Examined | { address: string; reason: string }> {
  try {
    // First, so that the time to connect does not blur the reading of the clock.
    const vitals = await client.vitals(address, { signal }).catch((error: unknown) => {
      if (hasCode(error, 'unimplemented')) return undefined;
      throw error;
    });
    const askedAtMs = io.nowMs();
    return { vitals, askedAtMs, status: await client.status(address, { signal }), answeredAtMs: io.nowMs() };
  } catch (error) {
    return { address, reason: messageOf(error) };
  }
}
