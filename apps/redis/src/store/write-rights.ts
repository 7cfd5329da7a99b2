/**
 * Only the cluster knows a user's rights, and it sees only the net effect of a batch. So a batch must ask for every right that one of its
 * jobs would need alone. It reads each key that a job reads, even if an earlier job has supplied the value. It confirms the right to each
 * write that is not sent, such as a SET that a DEL cancels. Asking for more does no harm, because a refused batch is split.
 */
import { isKvError, KvError, type Version } from '@kv/client';

import type { Step } from '../commands/step.js';
import type { Client } from '../ports.js';
import { bulk } from '../resp/reply.js';

/** No entry has this version, so a delete that depends on it changes nothing. */
const impossibleVersion = { timestamp: 1, node: 0xffff_ffff } as Version;

export class WriteRights {
  readonly #client: Client;
  /** Without this memory, a hot queue that is emptied as fast as it is filled would need a question for each batch. */
  readonly #confirmed = new Set<string>();

  constructor(client: Client) {
    this.#client = client;
  }

  /** @throws KvError `permission-denied` unless the user may read and write the key; every error is `not-applied` */
  async confirm(name: string, timeoutMs: number): Promise<void> {
    if (this.#confirmed.has(name)) return;
    try {
      await this.#client.delete(bulk(name), { ifVersion: impossibleVersion, previous: false, timeoutMs });
    } catch (error) {
      throw isKvError(error) ? new KvError(error.code, error.message, { outcome: 'not-applied' }) : error;
    }
    this.#confirmed.add(name);
  }

  /** Each sweep calls this, because rights can change. */
  forget(): void {
    this.#confirmed.clear();
  }
}

/** Returns whether the step begins with a write when it runs alone. It then needs the right to write even if it changes nothing. */
export function beginsWithWrite({ hint }: Step): boolean {
  return hint.kind === 'creates' || hint.kind === 'adds';
}
