/**
 * A plain export marks its first and its last record, so that an import notices when lines are missing. The
 * marks are fields of ordinary records, so that other programs can read every line as a record.
 */
import type { ExportMarks } from '@kv/cli-core';

import { IncompleteInputError } from '../errors.js';
import { counted } from '../terminal/format.js';

/** Turns the records of an export into lines. It is one record behind, because any record may be the last. */
export class MarkedLines {
  #held: Record<string, unknown> | undefined;
  #records = 0;

  /** Returns the line of the record before this one. */
  add(fields: Record<string, unknown>): string {
    const before = this.#held;
    this.#held = this.#records === 0 ? { ...fields, exportStart: true } : fields;
    this.#records += 1;
    return before === undefined ? '' : lineOf(before);
  }

  /** Returns the last line. An export without records has no line that could carry a mark. */
  end(): string {
    return this.#held === undefined ? '' : lineOf({ ...this.#held, exportEnd: this.#records });
  }
}

export function lineOf(fields: Record<string, unknown>): string {
  return `${JSON.stringify(fields)}\n`;
}

/** Compares an input with its marks. It only counts, so exports may be joined, sorted, and given further lines. */
export class MarkCheck {
  #lines = 0;
  #invalidLines = 0;
  #starts = 0;
  #ends = 0;
  #exportedRecords = 0;

  addInvalid(): void {
    this.#lines += 1;
    this.#invalidLines += 1;
  }

  add(marks: ExportMarks | undefined): void {
    this.#lines += 1;
    if (marks?.exportStart === true) this.#starts += 1;
    if (marks?.exportEnd === undefined) return;
    this.#ends += 1;
    this.#exportedRecords += marks.exportEnd;
  }

  /**
   * Returns whether the marks cover all lines, which proves that the input is complete.
   *
   * @throws IncompleteInputError if the marks show that records are missing
   */
  end(): boolean {
    if (this.#starts !== this.#ends) throw new IncompleteInputError(this.#mismatch());
    if (this.#lines < this.#exportedRecords)
      throw new IncompleteInputError(
        `the export has only ${this.#lines} of its ${this.#exportedRecords} records`,
      );
    return this.#ends > 0 && this.#lines === this.#exportedRecords;
  }

  /** A missing record looks the same as a mark that was removed or copied, so the message names each possible cause. */
  #mismatch(): string {
    const [record, lacking, surplus, count] =
      this.#starts > this.#ends
        ? ['last', 'exportEnd', 'exportStart', this.#starts]
        : ['first', 'exportStart', 'exportEnd', this.#ends];
    const causes = [
      `the export is cut or filtered, and lacks its ${record} record`,
      `that record has lost ${lacking}`,
      ...(this.#invalidLines > 0 ? ['that record is an invalid line'] : []),
      ...(count > 1
        ? [`a line was copied with its ${surplus}, which only one line of an export may have`]
        : []),
    ];
    const found = `the input has ${counted(this.#starts, 'record')} with exportStart, but ${this.#ends} with exportEnd`;
    return `${found}: either ${causes.join(', or ')}`;
  }
}
