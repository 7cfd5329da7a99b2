import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';

/**
 * Tells Node that dist/cjs of the package in this folder holds CommonJS, and gives each entry there the types of its ES module.
 * With declarations of their own, a class with private fields would be two types. A CommonJS project could then not pass the client
 * of `testCluster`, which comes from an ES module, as a `KvClient`.
 */
export function finishCommonJs(folder) {
  writeFileSync(join(folder, 'dist/cjs/package.json'), '{ "type": "commonjs" }\n');
  const { exports } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  for (const entry of Object.values(exports).filter((each) => each.require !== undefined)) {
    const module = posix.relative(dirname(entry.require), entry.import);
    writeFileSync(
      join(folder, entry.require.replace(/\.js$/, '.d.ts')),
      `// @ts-ignore: Only the types come from an ES module, so it does not matter whether require() could load it.\nexport * from '${module}';\n`,
    );
  }
}
