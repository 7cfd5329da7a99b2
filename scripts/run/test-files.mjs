import { longTests, quickExceptions } from './long-tests.mjs';
import { filesBelow, pathFromRoot, workspacePackages } from './workspace.mjs';

/** Every test file of the workspace, as a path from the root. */
export function testFiles() {
  return workspacePackages()
    .flatMap(({ folder }) => filesBelow(folder))
    .filter((file) => /\.test\.[cm]?[jt]sx?$/.test(file))
    .map(pathFromRoot);
}

/** The test files of the suite 'quick' or 'long'. Each file is in exactly one of them. */
export const testFilesOf = (suite) => testFiles().filter((file) => suiteOf(file) === suite);

/** Returns those of the files that a user means by the path of a file or folder. */
export const filesAt = (path, files) =>
  files.filter((file) => `${file}/`.startsWith(`${pathFromRoot(path)}/`));

function suiteOf(file) {
  const isIn = (paths) => paths.some((path) => file.startsWith(path));
  return isIn(longTests) && !isIn(quickExceptions) ? 'long' : 'quick';
}
