/** Makes the code blocks of a README runnable, as an ES module and as a CommonJS script. */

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
