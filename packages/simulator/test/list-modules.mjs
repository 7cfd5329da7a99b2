/** Preloaded: prints the path of every module as it is loaded. */
import { writeSync } from 'node:fs';
import { registerHooks } from 'node:module';

registerHooks({
  load(url, context, next) {
    if (url.startsWith('file:')) writeSync(1, `loaded ${url.slice('file://'.length)}\n`);
    return next(url, context);
  },
});
