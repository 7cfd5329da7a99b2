import { createRequire } from 'node:module';

import type * as yaml from 'yaml';

/** @throws Error with a one-line message that gives the position of the problem */
export function parseYaml(text: string, options: Parameters<typeof yaml.parseDocument>[1]): yaml.Document {
  const { LineCounter, parseDocument, visit } = library();
  const lineCounter = new LineCounter();
  const placeOf = (offset: number): string => {
    const { line, col } = lineCounter.linePos(offset);
    return ` at line ${line}, column ${col}`;
  };
  // The library compares each key with all earlier ones, which is slow for thousands. So duplicates are found
  // below.
  const document = parseDocument(text, { ...options, lineCounter, uniqueKeys: false });
  // Warnings are errors too: `!admin` parses as an unknown tag on an empty string, and that prefix would
  // grant every key.
  const [problem] = [...document.errors, ...document.warnings];
  if (problem !== undefined) {
    // After a colon the library quotes the file, and the value there may be a secret.
    const [sentence] = problem.message.split(/: | at line \d|:?\n/);
    throw new Error(`${sentence!}${problem.linePos === undefined ? '' : placeOf(problem.pos[0])}`);
  }
  const anchors = new Set<string | undefined>();
  visit(document, {
    Value(_, node) {
      anchors.add(node.anchor);
      const duplicate = duplicateKeyOf(node);
      if (duplicate !== undefined) throw new Error(`Map keys must be unique${placeOf(duplicate.range![0])}`);
    },
    Alias(_, alias) {
      if (anchors.has(alias.source)) return;
      const { line } = lineCounter.linePos(alias.range![0]);
      throw new Error(`Unresolved alias at line ${line}; text that begins with * needs quotes`);
    },
  });
  return document;
}

/**
 * Moves each anchored value out of a node that is about to be deleted, into the place of its first alias
 * elsewhere.
 *
 * @returns whether a value was moved
 */
export function moveAnchorsOutOf(deleted: yaml.Node, document: yaml.Document): boolean {
  const { visit } = library();
  const anchored = new Map<string | undefined, yaml.Node>();
  visit(deleted, { Value: (_, node) => void anchored.set(node.anchor, node) });
  const count = anchored.size;
  visit(document, {
    Value: (_, node) => (node === deleted ? visit.SKIP : undefined),
    Alias(_, alias) {
      const node = anchored.get(alias.source);
      if (node === undefined || alias.resolve(document) !== node) return undefined;
      anchored.delete(alias.source);
      return node;
    },
  });
  return anchored.size < count;
}

function duplicateKeyOf(node: yaml.Scalar | yaml.YAMLMap | yaml.YAMLSeq): yaml.Scalar | undefined {
  const { isMap, isScalar } = library();
  if (!isMap(node)) return undefined;
  const seen = new Set<unknown>();
  for (const { key } of node.items) {
    if (!isScalar(key)) continue;
    if (seen.has(key.value)) return key;
    seen.add(key.value);
  }
  return undefined;
}

let loaded: typeof yaml | undefined;

/**
 * Loads the parser at its first use: that takes about 50 ms, and most commands and many nodes read no YAML.
 */
function library(): typeof yaml {
  loaded ??= createRequire(import.meta.url)('yaml') as typeof yaml;
  return loaded;
}
