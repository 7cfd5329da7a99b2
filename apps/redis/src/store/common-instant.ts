import { pipelinedKeysMax } from '../limits.js';

export interface Polling<Cell> {
  /** Reads the cell's key again, and resolves with whether it has changed since its last read. */
  refresh(cell: Cell): Promise<boolean>;
  /** Is asked after each change, with the number of reads so far. */
  mayGoOn(reads: number): boolean;
}

/**
 * Reads cells again until they all hold what their keys held at one instant after this call has begun. Resolves with false if it gives up.
 *
 * Each change moves that instant, so every cell needs a read that begins after the last change. No cell waits for the others before it is
 * read again, because a read beside a write is slow, and the other keys would change meanwhile. The cell that has changed last needs no
 * further read if no other change was seen during its own: the instant is then the one at which that read took effect.
 */
export function findCommonInstant<Cell>(cells: readonly Cell[], polling: Polling<Cell>): Promise<boolean> {
  const due = new Set(cells);
  const confirmed: Cell[] = [];
  let changes = 0;
  let reads = 0;
  let readers = 0;
  let hasGivenUp = false;

  return new Promise((resolve, reject) => {
    const read = async (cell: Cell): Promise<void> => {
      const changesBefore = changes;
      const hasChanged = await polling.refresh(cell);
      const isConfirmed = changes === changesBefore;
      if (hasChanged) {
        changes += 1;
        hasGivenUp ||= !polling.mayGoOn(reads);
        for (const other of confirmed.splice(0)) due.add(other);
      }
      if (isConfirmed) confirmed.push(cell);
      else due.add(cell);
      readers -= 1;
      readDue();
    };
    const fail = (error: Error): void => {
      hasGivenUp = true;
      reject(error);
    };
    const readDue = (): void => {
      for (const cell of due) {
        if (hasGivenUp || readers === pipelinedKeysMax) break;
        due.delete(cell);
        readers += 1;
        reads += 1;
        read(cell).catch(fail);
      }
      if (readers === 0) resolve(due.size === 0);
    };
    readDue();
  });
}
