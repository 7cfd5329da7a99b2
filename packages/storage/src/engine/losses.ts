import { isKvError, KvError } from '@kv/errors';

import { toFileError } from '../files/file-errors.js';
import type { Purging } from '../purge/purging.js';
import type { EngineFiles } from './open-files.js';

type LossesFiles = Pick<EngineFiles, 'suspects' | 'log' | 'damaged' | 'acceptLoss'>;

interface LossesPorts {
  checkpoint(): Promise<void>;
  readonly purging: Purging;
}

/** Sets and clears the marks of partitions that may have lost records (protocol rules *Suspects* and *Incarnations*). */
export class Losses {
  readonly #files: LossesFiles;
  readonly #ports: LossesPorts;

  constructor(files: LossesFiles, ports: LossesPorts) {
    this.#files = files;
    this.#ports = ports;
  }

  mark(partitions: readonly number[]): Promise<void> {
    return noting(this.#files.suspects.mark(partitions));
  }

  async clear(partitions: readonly number[]): Promise<void> {
    const clear = this.#files.suspects.clear(partitions);
    // Otherwise a loss that was found on a full disk could be forgotten without ever beginning an incarnation.
    await noting(this.#files.acceptLoss?.() ?? Promise.resolve());
    await noting(this.#files.log.sync());
    // Without a checkpoint, the next opening would find the damage again and count it as another loss.
    if (this.#files.damaged) await this.#ports.checkpoint();
    await noting(this.#ports.purging.flush());
    await noting(clear());
  }

  async begin(incarnation: number): Promise<void> {
    const { suspects } = this.#files;
    if (!Number.isSafeInteger(incarnation) || incarnation <= suspects.incarnation) {
      throw new KvError(
        'invalid-argument',
        `incarnation ${incarnation} is not above ${suspects.incarnation}`,
      );
    }
    await noting(suspects.begin(incarnation));
  }
}

async function noting(change: Promise<void>): Promise<void> {
  try {
    await change;
  } catch (error) {
    throw isKvError(error) ? error : toFileError(error, 'cannot write the manifest');
  }
}
