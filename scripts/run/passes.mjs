import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

/** This folder lies outside the clone, so that all clones on a machine share it. */
export const cacheFolder = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'kv-ci');

/** This many stamps cover the branches and versions of Node between which a machine goes back and forth. */
const stampsMax = 20;

/** Remembers the stamps with which each check has passed. A stamp is the hash of all inputs of a check. */
export class Passes {
  #folder;

  constructor(folder = join(cacheFolder, 'passes')) {
    this.#folder = folder;
  }

  has(check, stamp) {
    return this.#stampsOf(check).includes(stamp);
  }

  add(check, stamp) {
    mkdirSync(this.#folder, { recursive: true });
    writeFileSync(this.#fileOf(check), [stamp, ...this.#stampsOf(check)].slice(0, stampsMax).join('\n'));
  }

  /** Erases the passes with any stamp, because the check may fail only by chance, or only with some seeds. */
  erase(check) {
    rmSync(this.#fileOf(check), { force: true });
  }

  #stampsOf(check) {
    const file = this.#fileOf(check);
    return existsSync(file) ? readFileSync(file, 'utf8').split('\n') : [];
  }

  #fileOf(check) {
    return join(this.#folder, createHash('sha256').update(check).digest('hex'));
  }
}
