/** Makes the code blocks of a README runnable, as an ES module and as a CommonJS script. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import type { Installation } from './installation.js';
import { workspace } from './project-files.js';

/** Returns all JavaScript code blocks of a Markdown text, in order. */
export function javascriptBlocks(markdown: string): string[] {
  return [...markdown.matchAll(/^```js\n(.*?)^```/gms)].map((match) => match[1] ?? '');
}

export function typescriptBlocks(markdown: string): string[] {
  return [...markdown.matchAll(/^```ts\n(.*?)^```/gms)].map((match) => match[1] ?? '');
}

/** Turns `import { a as b } from 'x';` into `const { a: b } = require('x');`, and wraps the code in an async function. */
export function toCommonJs(source: string): string {
  const body = source
    .replaceAll(
      /^import \{ (.+?) \} from ('[^']+');$/gm,
      (_all, names: string, module: string) =>
        `const { ${names.replaceAll(' as ', ': ')} } = require(${module});`,
    )
    .replaceAll(/^import (?:\* as )?(\w+) from ('[^']+');$/gm, 'const $1 = require($2);');
  return `(async () => {\n${body}})();\n`;
}

/** Runs the first example of a README, whose assertions show that the package works. */
export async function runReadmeExample(
  application: Installation,
  packageFolder: string,
  { endpoints = '', runtime = process.execPath } = {},
): Promise<void> {
  const [example] = javascriptBlocks(await readFile(join(workspace, packageFolder, 'README.md'), 'utf8'));
  if (example === undefined) throw new Error(`The README of ${packageFolder} has no example`);
  await writeFile(join(application.folder, 'example.mjs'), example);
  await application.run(runtime, ['example.mjs'], { KV_ENDPOINTS: endpoints });
}
