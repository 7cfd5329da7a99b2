/**
 * Loaded into a gateway with `--import`. It gives commands a minute instead of 2.8 s, by replacing one export of the module of limits.
 * That also works for the gateways of older releases. A gateway that has lost all its nodes still refuses new commands at once.
 */
import { registerHooks } from 'node:module';

function load(url, context, loadNext) {
  if (!url.endsWith('/redis/dist/limits.js')) return loadNext(url, context);
  const source = `export * from ${JSON.stringify(`${url}?original`)};
    export const answerWithinMs = 60_000;`;
  return { format: 'module', source, shortCircuit: true };
}

registerHooks({ load });
