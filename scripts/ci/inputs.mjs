import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, posix } from 'node:path';

/** Under jest, an import would first scan the whole compiler for its exports. */
const ts = createRequire(import.meta.url)('typescript');

const isScript = (file) => /\.[cm]?[jt]sx?$/.test(file);
const isTest = (file) => isScript(file) && /\.(test|slow)\.\w+$/.test(file);
const isPage = (file) => file.endsWith('.md') || file.startsWith('docs/');
const isBelow = (file, folder) => folder === '.' || file.startsWith(`${folder}/`);

/** These files lie among the configuration, but each concerns only some checks, apart from the tree's `tooling`. */
const notConfiguration = ['package.json', 'pnpm-lock.yaml', 'scripts/run/long-tests.mjs'];
const isConfiguration = (file) => /^([^/]+|(\.ci|scripts)\/.*)$/.test(file);

/** These scripts concern only the checks that name them or the root. pnpm's hook is not among them, because every install runs it. */
const isForPacking = (file) => isBelow(file, 'scripts/packages') && !file.endsWith('/pnpmfile.cjs');

/**
 * Finds what a check depends on. It starts at the check's own files, and follows every string in them that names something:
 *
 * - A path of a script, as in an import or a URL, stands for that script and for all that it names in turn.
 * - A package's name, or a path into its `dist`, stands for its source and for the packages that it needs.
 * - The path of another file stands for that file, and one that ends in `.md` for every page whose path ends so.
 * - The path of a folder stands for all below it but tests and pages. So a test that names the root depends on every package,
 *   and on every script that npm may run there, such as `prepare`.
 *
 * A string that only looks like a path costs a needless run, and no more.
 */
export class Inputs {
  #tree;
  #files;
  #folders = new Set(['.']);
  #strings = new Map();
  #contents = new Map();
  #common;

  /** @param {import('./tree.mjs').Tree} tree */
  constructor(tree) {
    this.#tree = tree;
    this.#files = [...tree.digests.keys()];
    for (const file of this.#files) {
      for (let folder = posix.dirname(file); folder !== '.'; folder = posix.dirname(folder)) {
        this.#folders.add(folder);
      }
    }
    const claimed = this.#follow(this.#files.filter(isTest), { withRoot: false }).files;
    const isClaimed = (file) => claimed.has(file) || this.#isSource(file);
    this.#common = this.#files
      .filter((file) => !isPage(file) && !isForPacking(file) && !notConfiguration.includes(file))
      .filter((file) => isConfiguration(file) || !isClaimed(file));
  }

  /** The files on which every check depends: the configuration, and all that no test or package claims. */
  get common() {
    return this.#common;
  }

  /**
   * Returns the files on which these scripts depend, and the words in their strings, among which are the programs that they start.
   *
   * @param {string[]} scripts
   */
  ofScripts(scripts) {
    const { files, followed } = this.#follow(scripts, { withRoot: true });
    const strings = [...followed].flatMap((file) => this.#stringsIn(file).atRunTime);
    return { files: [...files], words: [...new Set(strings.flatMap((text) => text.split(/[^\w.+-]+/)))] };
  }

  /**
   * Returns the files that the compiler may read for a package and its tests.
   *
   * @returns {string[]}
   */
  ofPackage(folder) {
    const own = this.#files.filter((file) => isBelow(file, folder));
    const { files } = this.#follow([...own, folder], { withRoot: false, withTypes: true });
    return [...files].filter((file) => !isPage(file));
  }

  #follow(starts, { withRoot, withTypes = false }) {
    const named = new Set(starts);
    const files = new Set();
    const followed = new Set();
    const owners = new Set(starts.map((path) => this.#packageOf(path)));
    for (const path of named) {
      if (this.#folders.has(path)) {
        if (path === '.' && !withRoot) continue;
        for (const file of this.#contentsOf(path)) files.add(file);
        for (const each of this.#tree.packages.filter(({ folder }) => isBelow(`${folder}/`, path))) {
          for (const folder of [...each.needs, ...(owners.has(each) ? each.needsForTests : [])])
            named.add(folder);
        }
      } else {
        files.add(path);
        if (!isScript(path)) continue;
        followed.add(path);
        for (const text of this.#stringsIn(path)[withTypes ? 'all' : 'atRunTime'])
          for (const each of this.#namedBy(text, path)) named.add(each);
      }
    }
    // A test runs in the folder of its package, where it may read any file without naming the folder.
    for (const { folder } of new Set([...followed].flatMap((file) => this.#packageOf(file) ?? []))) {
      for (const file of this.#contentsOf(folder)) files.add(file);
    }
    return { files, followed };
  }

  /** Returns the files and folders for which a string in a script may stand. */
  #namedBy(text, script) {
    const names = [...text.matchAll(/(?:^|['"])(@[\w-]+\/[\w-]+)/g)].map(([, name]) => name);
    const packages = this.#tree.packages
      .filter(({ name }) => names.includes(name))
      .map(({ folder }) => folder);
    if (!/^[\w./@-]+$/.test(text) || text === '.' || text === './') return packages;
    const ending = text.replace(/^(\.\.?\/)+/, '');
    const pages = text.endsWith('.md') ? this.#files.filter((file) => `/${file}`.endsWith(ending)) : [];
    const paths = (text.startsWith('/') ? [] : [posix.dirname(script), '.'])
      .map((folder) => posix.join(folder, text).replace(/(\/dist(\/.*)?|\/)$/, ''))
      .flatMap((path) => [path, path.replace(/\.js$/, '.ts'), path.replace(/\.js$/, '.tsx')])
      .filter((path) => this.#tree.digests.has(path) || this.#folders.has(path));
    return [...packages, ...pages, ...paths];
  }

  #contentsOf(folder) {
    if (!this.#contents.has(folder)) {
      const isFixture = this.#isInTests(`${folder}/`);
      const below = this.#files.filter((file) => isBelow(file, folder) && !isTest(file) && !isPage(file));
      this.#contents.set(folder, isFixture ? below : below.filter((file) => !this.#isInTests(file)));
    }
    return this.#contents.get(folder);
  }

  #packageOf(path) {
    return this.#tree.packages.find(({ folder }) => isBelow(`${path}/`, folder));
  }

  #isInTests(path) {
    return this.#packageOf(path) !== undefined && path.includes('/test/');
  }

  #isSource(file) {
    return this.#packageOf(file) !== undefined && !this.#isInTests(file);
  }

  #stringsIn(script) {
    if (!this.#strings.has(script)) this.#strings.set(script, stringsIn(join(this.#tree.root, script)));
    return this.#strings.get(script);
  }
}

/** Returns all strings of a script, and those that are left when it runs. The latter lack the imports of types. */
function stringsIn(file) {
  const all = new Set();
  const atRunTime = new Set();
  const visit = (node, isInType) => {
    if (ts.isStringLiteral(node) || ts.isTemplateLiteralToken(node)) {
      all.add(node.text);
      if (!isInType) atRunTime.add(node.text);
    }
    const isType = isInType || node.isTypeOnly || node.importClause?.isTypeOnly || ts.isImportTypeNode(node);
    ts.forEachChild(node, (child) => visit(child, isType));
  };
  visit(ts.createSourceFile(file, readFileSync(file, 'utf8'), ts.ScriptTarget.Latest), false);
  return { all: [...all], atRunTime: [...atRunTime] };
}
