/** Preloaded: prints the path of every module as it is loaded. */
import { writeSync } from 'node:fs';
import { registerHooks } from 'node:module';

registerHooks({
  load(url, context, next) {
    // A required package.json is data, and not code.
    const isCode = url.startsWith('file:') && !url.endsWith('.json');
    if (isCode) writeSync(1, `loaded ${url.slice('file://'.length)}\n`);
    return next(url, context);
  },
});
