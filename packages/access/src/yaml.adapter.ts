import { createRequire } from 'node:module';

import type * as yaml from 'yaml';

/** @throws Error of one line, which names the place */
export function parseYaml(text: string, options: Parameters<typeof yaml.parseDocument>[1]): yaml.Document {
  // Loaded only now: it takes some 50 ms, and most commands and many nodes read no such file.
  const { parseDocument, visit } = createRequire(import.meta.url)('yaml') as typeof yaml;
  const document = parseDocument(text, options);
  // A warning, too: `!admin` is an unknown tag on the empty text, which as a prefix would grant every key.
  const [problem] = [...document.errors, ...document.warnings];
  if (problem !== undefined) {
    // After a colon the library quotes the file, and the value there may be a secret.
    const [sentence] = problem.message.split(/: | at line \d|:?\n/);
    const place = problem.linePos?.[0];
    throw new Error(
      `${sentence!}${place === undefined ? '' : ` at line ${place.line}, column ${place.col}`}`,
    );
  }
  visit(document, {
    Alias(_, alias) {
      if (alias.resolve(document) !== undefined) return;
      const line = text.slice(0, alias.range?.[0]).split('\n').length;
      throw new Error(`Unresolved alias at line ${line}; text that begins with * needs quotes`);
    },
  });
  return document;
}
