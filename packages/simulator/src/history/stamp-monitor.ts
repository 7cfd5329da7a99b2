import type { TryingEvent } from '@kv/replication';

import { latin1 } from '../disk/record-scan.js';
import type { MonitorPorts } from './monitor-ports.js';

/** Several members may write a key under the same next stamp (rule *Next stamp*). This monitor demands that they all write the same. */
export class StampMonitor {
  readonly #ports: Pick<MonitorPorts, 'object'>;
  readonly #contents = new Map<string, string>();

  constructor(ports: Pick<MonitorPorts, 'object'>) {
    this.#ports = ports;
  }

  trying({ key, ballot, changes }: TryingEvent): void {
    const { value, version, expiresAtMs, intent } = changes.at(-1)!.after;
    const stamp = `${ballot.timestamp}@${ballot.node}`;
    const name = `${stamp} ${latin1(key)}`;
    const content = JSON.stringify([
      value && latin1(value),
      version.timestamp,
      version.node,
      expiresAtMs,
      intent?.id,
    ]);
    if ((this.#contents.get(name) ?? content) !== content)
      this.#ports.object('stamps', latin1(key), `two different records have the stamp ${stamp}`);
    this.#contents.set(name, content);
  }
}
