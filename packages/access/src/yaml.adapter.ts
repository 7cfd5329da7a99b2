import { createRequire } from 'node:module';

import type * as yaml from 'yaml';

/** @throws Error with a one-line message that gives the position of the problem */
export function parseYaml(text: string, options: Parameters<typeof yaml.parseDocument>[1]): yaml.Document {
  // Load the parser lazily: that takes about 50 ms, and most commands and many nodes read no YAML.
  const { parseDocument, visit } = createRequire(import.meta.url)('yaml') as typeof yaml;
  const document = parseDocument(text, options);
  // Warnings are errors too: `!admin` parses as an unknown tag on an empty string, and that prefix would
  // grant every key.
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
