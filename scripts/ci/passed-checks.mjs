import { hash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * @typedef {object} Check A check is a step or a test file.
 * @property {string} name
 * @property {import('./inputs.mjs').IsInput} isInput
 */

/** Remembers the inputs with which each check has last passed, in one small file for each check. */
export class PassedChecks {
  #folder;
  #settings;
  #readDigests;
  #digests;

  /**
   * @param {object} options
   * @param {string} options.folder
   * @param {unknown} options.settings all that the checks depend on besides files
   * @param {() => Record<string, string>} options.readDigests returns the digest of each file
   */
  constructor({ folder, settings, readDigests }) {
    mkdirSync(folder, { recursive: true });
    this.#folder = folder;
    this.#settings = settings;
    this.#readDigests = readDigests;
    this.#digests = readDigests();
  }

  /** @param {Check} check */
  has(check) {
    const record = this.#recordOf(check);
    return existsSync(record) && readFileSync(record, 'utf8') === this.#inputsOf(check, this.#digests);
  }

  /**
   * Leaves out each check whose inputs were edited during the run, because nobody knows which state it has seen.
   *
   * @param {Check[]} checks
   */
  add(checks) {
    if (checks.length === 0) return;
    const digestsNow = this.#readDigests();
    for (const check of checks) {
      const inputs = this.#inputsOf(check, this.#digests);
      if (inputs === this.#inputsOf(check, digestsNow)) writeFileSync(this.#recordOf(check), inputs);
    }
  }

  /** @param {Check} check */
  delete(check) {
    rmSync(this.#recordOf(check), { force: true });
  }

  #recordOf({ name }) {
    return join(this.#folder, hash('sha256', name));
  }

  #inputsOf({ isInput }, digests) {
    const inputs = Object.entries(digests).filter(([file]) => isInput(file));
    return hash('sha256', JSON.stringify([this.#settings, inputs]));
  }
}
