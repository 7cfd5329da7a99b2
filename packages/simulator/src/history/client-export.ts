import { isKvError, type KeyValueEntry, type KvClient } from '@kv/client';
import type { KvError } from '@kv/errors';

import type { PlannedExport } from '../plan/plan.js';
import type { World } from '../world/world.js';
import type { EvidenceCollector } from './evidence.js';

export type Exporting = Pick<PlannedExport, 'prefix' | 'readMs'>;

interface ClientExportPorts {
  readonly host: string;
  readonly client: KvClient;
  readonly world: World;
  readonly evidence: EvidenceCollector;
  readonly sleep: (delayMs: number) => Promise<void>;
}

/** This is long enough for all tries for a moment. */
const timeoutMs = 8_000;

/**
 * Takes an export as `kv export` does: if it fails, a scan continues after its last key. Records the export unless that scan fails too.
 * Returns why the export has no moment, or undefined if it has one.
 */
export async function takeExport(
  { prefix, readMs }: Exporting,
  { host, client, world, evidence, sleep }: ClientExportPorts,
): Promise<KvError | undefined> {
  const beganMs = world.nowMs;
  const name = `the export of ${host} at ${beganMs.toFixed(1)} ms`;
  const found: KeyValueEntry<string, string>[] = [];
  const record = (momentByMs: number | undefined): void => {
    const entries = found.map(({ key, value, version }) => ({ key, entry: { value, version } }));
    evidence.exports.finished.push({ name, prefix, beganMs, momentByMs, endedMs: world.nowMs, entries });
    world.trace.line(world.nowMs, host, () => `${name} holds ${JSON.stringify(entries)}`);
  };
  const readMoment = async (): Promise<undefined> => {
    let momentByMs: number | undefined;
    for await (const { entries } of client.export({ prefix, timeoutMs })) {
      momentByMs ??= world.nowMs;
      found.push(...entries);
      await sleep(readMs);
    }
    record(momentByMs);
  };
  const scanRest = async (): Promise<void> => {
    for await (const entry of client.scan({ prefix, after: found.at(-1)?.key, timeoutMs })) found.push(entry);
    record(undefined);
  };
  const failed = (error: unknown): KvError => {
    if (!isKvError(error)) throw error;
    const message = `${name} fails after ${found.length} keys: ${error.message}`;
    if (error.code === 'internal') evidence.object('defect', undefined, message);
    world.trace.line(world.nowMs, host, () => message);
    return error;
  };
  const failure = await readMoment().catch(failed);
  if (failure !== undefined) await scanRest().catch(failed);
  return failure;
}
