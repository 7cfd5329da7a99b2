/**
 * Rules *Going ahead*, *Shared holds* and *Holds for commits*: slow updates and atomic reads meet steady puts on two keys, so that both
 * need holds. A few puts have so little time that they go ahead. Short faults strike throughout, and one node restarts or is lost.
 */
import type { Probe } from '../../history/probes.js';
import type { Undo } from '../fault.js';
import { loseNode, strike } from './racing-writes.js';
import type { Stage } from './stage.js';

const raceMs = 2_500;
const shortTimeoutMs = 40;
const shortTimeoutShare = 0.1;

export async function raceHeldUpdates(stage: Stage): Promise<Undo> {
  const endMs = stage.nowMs + raceMs;
  const hosts = stage.members.map(({ host }) => host);
  const keys = [0, 1].map((index) => `serial-${Math.round(stage.nowMs)}-${index}`);
  const repeat = async (act: () => Promise<unknown>, restsMs: readonly number[]): Promise<void> => {
    while (stage.nowMs < endMs) {
      await act();
      await stage.sleep(stage.pick(restsMs)!);
    }
  };
  const race = async (probesOf: () => Probe[], restsMs: readonly number[]): Promise<void> => {
    const client = stage.createClient(hosts);
    await repeat(() => stage.probes.run(probesOf(), [client]), restsMs);
    await client.close();
  };
  const putOf = (key: string): Probe => ({
    kind: 'put',
    key,
    level: 'linearizable',
    ...(stage.chance(shortTimeoutShare) && { timeoutMs: shortTimeoutMs }),
  });
  const read: Probe = { kind: 'atomic-read', key: keys[0]!, readKeys: keys, padding: 0 };
  await Promise.all([
    ...[...keys, ...keys].map((key) => race(() => [putOf(key)], [5, 15, 25])),
    ...[...keys, keys[0]!].map((key) => race(() => [{ kind: 'update', key }], [0, 20])),
    race(() => [read, read, read], [20, 150]),
    repeat(() => strike(stage), [60, 150, 400]),
    stage.sleep(stage.between(300, raceMs)).then(() => loseNode(stage)),
  ]);
  return stage.end;
}
