/**
 * Loaded into a gateway with `--import`. It gives commands a minute instead of 2.8 s, by replacing one export of the module of limits.
 * That also works for the gateways of older releases. A gateway that has lost all its nodes still refuses new commands at once.
 */
import module from 'node:module';
import { isMainThread } from 'node:worker_threads';

export function load(url, context, loadNext) {
  if (!url.endsWith('/redis/dist/limits.js')) return loadNext(url, context);
  const source = `export * from ${JSON.stringify(`${url}?original`)};
    export const answerWithinMs = 60_000;`;
  return { format: 'module', source, shortCircuit: true };
}

// Node 20 has only `register`, which loads this file again in a thread of its own.
if (module.registerHooks !== undefined) module.registerHooks({ load });
else if (isMainThread) module.register(import.meta.url);
