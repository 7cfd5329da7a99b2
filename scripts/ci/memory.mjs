import { existsSync, readdirSync, statSync } from 'node:fs';
import { delimiter, join } from 'node:path';

import { Inputs } from './inputs.mjs';
import { changedFiles, digestOf, readTree } from './tree.mjs';

/**
 * A check is the smallest thing that can pass: a test file, a proof, the lint of a package, or the format of a file.
 *
 * @typedef {object} Check
 * @property {string} name A failure erases all passes of this name.
 * @property {string[]} files These are the files on which it depends, besides the common ones.
 * @property {string[]} [words] Those of these words that name a program count as programs that it starts.
 * @property {string[]} [settings] These tell how it runs, such as its seed.
 */

/** Decides which checks have to run, and notes how they have ended. */
export class Memory {
  #tree;
  #passes;
  #env;
  #isOn;
  #machine;

  /**
   * @param {import('./tree.mjs').Tree} tree the files as they were before the build
   * @param {import('../run/passes.mjs').Passes} passes
   * @param options Unless `isOn`, every check runs and no pass is added. A failure still erases.
   */
  constructor(tree, passes, { env = process.env, nodeVersion = process.version, isOn = true } = {}) {
    this.inputs = new Inputs(tree);
    this.#tree = tree;
    this.#passes = passes;
    this.#env = env;
    this.#isOn = isOn;
    const variables = Object.entries(env).filter(([name]) => /^(KV_.*|NODE_OPTIONS|TZ)$/.test(name));
    this.#machine = digestOf(
      JSON.stringify([nodeVersion, process.platform, process.arch, process.getuid?.(), variables.sort()]),
      tree.tooling,
      ...this.#describe(this.inputs.common),
    );
  }

  /**
   * Calls `run` with those checks that have no remembered pass, if there are any. It resolves to the checks that have passed
   * without a skipped test. All others count as failed.
   *
   * @template {Check} T
   * @param {T[]} checks
   * @param {(checks: T[]) => Promise<T[]>} run
   * @returns {Promise<T[]>} the checks that were remembered
   */
  async runUnlessPassed(checks, run) {
    const programs = programsOn(this.#env.PATH ?? '');
    const stamps = new Map(checks.map((check) => [check, this.#stampOf(check, programs)]));
    const due = new Set(
      checks.filter((check) => !this.#isOn || !this.#passes.has(check.name, stamps.get(check))),
    );
    if (due.size > 0) {
      const passed = new Set(await run([...due]));
      // If a file was edited during the run, it is not known which version the check has seen.
      const now = readTree(this.#tree.root);
      const edited = new Set(changedFiles(this.#tree, now));
      const isEdited = (files) => files.some((file) => edited.has(file));
      const mayAdd = this.#isOn && now.tooling === this.#tree.tooling && !isEdited(this.inputs.common);
      for (const check of due) {
        if (!passed.has(check)) this.#passes.erase(check.name);
        else if (mayAdd && !isEdited(check.files)) this.#passes.add(check.name, stamps.get(check));
      }
    }
    return checks.filter((check) => !due.has(check));
  }

  #stampOf({ files, words = [], settings = [] }, programs) {
    const started = words.filter((word) => programs.has(word)).sort();
    const versions = started.map((name) => {
      const { size, mtimeMs } = statSync(programs.get(name), { throwIfNoEntry: false }) ?? {};
      return `${name} ${size} ${mtimeMs}`;
    });
    return digestOf(this.#machine, JSON.stringify([settings, versions, this.#describe(files)]));
  }

  #describe(files) {
    return files.map((file) => `${file} ${this.#tree.digests.get(file)}`).sort();
  }
}

/** Maps the name of each program to the file that a shell would start. */
function programsOn(path) {
  const folders = path.split(delimiter).filter(existsSync).reverse();
  return new Map(folders.flatMap((folder) => readdirSync(folder).map((name) => [name, join(folder, name)])));
}
