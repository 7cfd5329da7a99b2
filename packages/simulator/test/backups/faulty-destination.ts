import type { SeededRandom } from '@kv/testing';

import type { Destination } from '../../../../apps/cli/src/backup/destination.js';
import { Listing } from '../../../../apps/cli/src/backup/listing.js';

export interface DestinationPorts {
  readonly random: SeededRandom;
  readonly sleep: (ms: number) => Promise<void>;
  readonly onWritten: (name: string) => void;
  readonly onDeleted: (name: string) => void;
}

/** Keeps the files of a backup in memory. A request may fail before or after it has taken effect, and a write may be damaged. */
export class FaultyDestination {
  failureRate = 0;
  refusesDeletes = false;
  readonly #files = new Map<string, Buffer>();
  readonly #ports: DestinationPorts;

  /** The checks read through this, which neither fails nor takes time. */
  readonly sound: Destination = {
    name: 'memory',
    list: (prefix = '') => {
      const files = [...this.#files].filter(([name]) => name.startsWith(prefix));
      return Promise.resolve(new Listing(files.map(([name, { length }]) => [name, length])));
    },
    read: (name) => {
      const bytes = this.#files.get(name);
      return bytes === undefined ? Promise.reject(new Error('no such file')) : Promise.resolve(bytes);
    },
    write: (name, bytes) => {
      this.#files.set(name, Buffer.from(bytes));
      this.#ports.onWritten(name);
      return Promise.resolve();
    },
    delete: (name) => {
      this.#files.delete(name);
      this.#ports.onDeleted(name);
      return Promise.resolve();
    },
  };

  constructor(ports: DestinationPorts) {
    this.#ports = ports;
  }

  /** Opens it for one process. No request takes effect once that is killed. */
  open(killed: AbortSignal): Destination {
    const { sound } = this;
    const { random, sleep } = this.#ports;
    const fails = (): boolean => random.float() < this.failureRate;
    const request = async <Result>(act: () => Promise<Result>): Promise<Result> => {
      await sleep(random.below(50));
      if (killed.aborted || fails()) throw new Error('the request was lost');
      const result = await act();
      if (fails()) throw new Error('the answer was lost');
      return result;
    };
    return {
      name: sound.name,
      list: (prefix) => request(() => sound.list(prefix)),
      read: (name) => request(() => sound.read(name)),
      write: (name, bytes) =>
        request(() => sound.write(name, name.startsWith('changes') && fails() ? bytes.subarray(1) : bytes)),
      delete: (name) =>
        this.refusesDeletes ? Promise.reject(new Error('access denied')) : request(() => sound.delete(name)),
    };
  }
}
