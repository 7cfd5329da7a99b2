import { totalmem } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';

import { KvClient } from '@kv/client';

import { memoryCheckIntervalMs, memoryShareHigh, nodeOverheadBytes } from './limits.js';

/**
 * Warns once when the nodes together near the machine's memory. Each node's default limit assumes a machine of its own, so the
 * system would kill a node before any of them refuses a write.
 */
export async function watchMemory(endpoints: readonly string[], signal: AbortSignal): Promise<void> {
  const machineBytes = Math.min(totalmem(), process.constrainedMemory() || Infinity);
  const client = new KvClient([...endpoints], { routing: false });
  while (await sleep(memoryCheckIntervalMs, true, { signal }).catch(() => false)) {
    const answers = await Promise.allSettled(
      endpoints.map((endpoint) => client.status(endpoint, { signal })),
    );
    const dataBytes = answers.flatMap((answer) =>
      answer.status === 'fulfilled' ? answer.value.memoryBytes : [],
    );
    const warning = memoryWarning(dataBytes, machineBytes);
    if (warning === undefined) continue;
    process.stderr.write(`${warning}\n`);
    break;
  }
  await client.close();
}

export function memoryWarning(dataBytesOfNodes: readonly number[], machineBytes: number): string | undefined {
  const usedBytes = dataBytesOfNodes.reduce((sum, bytes) => sum + bytes + nodeOverheadBytes, 0);
  if (usedBytes < memoryShareHigh * machineBytes) return undefined;
  return (
    `Warning: the nodes together use about ${mebibytes(usedBytes)} of this machine's ${mebibytes(machineBytes)} of memory, and the system may kill one. ` +
    'Store less, run fewer nodes, or set KV_MEMORY_LIMIT to the bytes that each node may use.'
  );
}

const mebibytes = (bytes: number): string => `${Math.round(bytes / 2 ** 20)} MiB`;
