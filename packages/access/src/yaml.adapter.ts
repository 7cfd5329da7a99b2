import { createRequire } from 'node:module';

import type * as yaml from 'yaml';

/** @throws Error of one line, which names the place */
export function parseYaml(text: string, options: Parameters<typeof yaml.parseDocument>[1]): yaml.Document {
  // Loaded only now: it takes some 50 ms, and most commands and many nodes read no such file.
  const { parseDocument } = createRequire(import.meta.url)('yaml') as typeof yaml;
  const document = parseDocument(text, options);
  // A warning, too: `!admin` is an unknown tag on the empty text, which as a prefix would grant every key.
  const [problem] = [...document.errors, ...document.warnings];
  if (problem !== undefined) throw new Error(problem.message.replace(/:?\n.*/s, ''));
  return document;
}
