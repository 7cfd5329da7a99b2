/** Code that was written for a release must still find what it imports. The sources are parsed, so no release is built. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, posix } from 'node:path';

import { describe, expect, it } from '@jest/globals';
import type * as typescript from 'typescript';

import { isInHistory, releasesSince } from './released.js';
import { runCommand } from './run-command.js';
import { createStage } from './stage.js';

/** An import would make jest scan the whole compiler for its exports first. */
const ts = createRequire(import.meta.url)('typescript') as typeof typescript;

/** Returns the text of a file, given its path from the root of the repository. */
type Read = (path: string) => string;

interface Export {
  readonly name: string;
  readonly isValue: boolean;
}

const root = join(import.meta.dirname, '../../..');
const git = (...words: string[]): string => execFileSync('git', words, { cwd: root, encoding: 'utf8' });
const readToday: Read = (path) => readFileSync(join(root, path), 'utf8');
const stage = createStage();

for (const { version, commit } of releasesSince('0.1')) {
  (isInHistory(commit) ? describe : describe.skip)(
    `code for release ${version} (needs the git history)`,
    () => {
      const readThen: Read = (path) => git('show', `${commit}:${path}`);

      it('finds every export that was promised and is not listed as removed', () => {
        const folders = git('ls-tree', '-r', '--name-only', commit)
          .split('\n')
          .flatMap((path) => /^(proto|(?:apps|packages)\/[^/]+)\/README\.md$/.exec(path)?.[1] ?? [])
          .filter((folder) => !saysExportsMayChange(readThen(`${folder}/README.md`)));
        expect(folders).toEqual(expect.arrayContaining(['packages/client', 'packages/errors']));
        expect(folders.flatMap((folder) => lostExports(folder, readThen))).toEqual([]);
      });

      if (version !== '0.1') return;

      it.each(['replication', 'streams'])('runs as the README of @kv/%s showed it', async (name) => {
        const [, input = ''] = /^```js\n(.*?)^```/ms.exec(readThen(`packages/${name}/README.md`)) ?? [];
        expect(input).toContain('assert');
        const endpoints = input.includes('KV_ENDPOINTS') ? (await stage.cluster()).endpoints : [];
        // The examples do not await `main`, so one that stops halfway would exit with 0 as well.
        const outcome = await runCommand(process.execPath, ['--input-type=module'], {
          input: `${input}\nawait main();`,
          cwd: join(root, 'apps/node'),
          env: { KV_ENDPOINTS: endpoints.join(',') },
        });
        expect(outcome).toMatchObject({ exitCode: 0, stderr: '' });
      });
    },
  );
}

function saysExportsMayChange(readme: string): boolean {
  return /exports[^.]* may change with any release/.test(readme.replaceAll('\n', ' '));
}

function lostExports(folder: string, readThen: Read): string[] {
  const removed = removedNames(readToday(`${folder}/README.md`));
  const today = entryPoints(folder, readToday);
  return [...entryPoints(folder, readThen)].flatMap(([entry, exports]) => {
    expect(exports).not.toEqual([]);
    const isKept = ({ name, isValue }: Export): boolean =>
      today.get(entry)?.some((now) => now.name === name && (now.isValue || !isValue)) === true;
    return exports
      .filter((old) => !isKept(old) && !removed.includes(old.name))
      .map(({ name }) => `${posix.join(folder, entry)}: ${name}`);
  });
}

/** Returns the names in the first column of the table under the heading "Removed exports". */
function removedNames(readme: string): string[] {
  const section = readme.split(/^#+ /m).find((text) => text.startsWith('Removed exports\n')) ?? '';
  return section.split('\n').flatMap((row) => row.split('|')[1]?.match(/(?<=`)\w+(?=`)/g) ?? []);
}

/** Returns the exports of each entry point in the package's manifest. */
function entryPoints(folder: string, read: Read): Map<string, Export[]> {
  const { exports = {} } = JSON.parse(read(`${folder}/package.json`)) as { exports?: object };
  return new Map(
    Object.entries(exports).flatMap(([entry, targets]) => {
      const module = /dist\/(?!cjs\/)([^"]+\.js)"/.exec(JSON.stringify(targets))?.[1];
      return module === undefined ? [] : [[entry, exportsOf(`${folder}/src/${module}`, read)] as const];
    }),
  );
}

function exportsOf(module: string, read: Read): Export[] {
  const path = module.replace(/\.js$/, '.ts');
  return ts.createSourceFile(path, read(path), ts.ScriptTarget.Latest).statements.flatMap((statement) => {
    if (!ts.isExportDeclaration(statement)) return declaredExports(statement);
    const { exportClause: clause, moduleSpecifier: from, isTypeOnly } = statement;
    if (clause === undefined) {
      const all = exportsOf(posix.join(path, '..', (from as typescript.StringLiteral).text), read);
      return all.map(({ name, isValue }) => ({ name, isValue: isValue && !isTypeOnly }));
    }
    if (ts.isNamespaceExport(clause)) return { name: clause.name.text, isValue: !isTypeOnly };
    return clause.elements.map((each) => ({
      name: each.name.text,
      isValue: !isTypeOnly && !each.isTypeOnly,
    }));
  });
}

function declaredExports(statement: typescript.Statement): Export[] {
  const modifiers = ts.canHaveModifiers(statement) ? (ts.getModifiers(statement) ?? []) : [];
  const has = (kind: typescript.SyntaxKind): boolean => modifiers.some((each) => each.kind === kind);
  const isValue = !ts.isInterfaceDeclaration(statement) && !ts.isTypeAliasDeclaration(statement);
  if (ts.isExportAssignment(statement) || has(ts.SyntaxKind.DefaultKeyword))
    return [{ name: 'default', isValue }];
  if (!has(ts.SyntaxKind.ExportKeyword)) return [];
  const declarations = ts.isVariableStatement(statement)
    ? statement.declarationList.declarations
    : [statement as typescript.DeclarationStatement];
  return declarations.map(({ name }) => ({ name: (name as typescript.Identifier).text, isValue }));
}
