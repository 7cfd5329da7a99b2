/** Loaded into a node with `--import`. It delays each sync by the milliseconds in the file `DATA-DIRECTORY.delay`, if that exists. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';

const delayFile = `${process.argv[process.argv.indexOf('--data-dir') + 1]}.delay`;
const { open } = fs.promises;

fs.promises.open = async (path, flags, mode) => {
  const handle = await open(path, flags, mode);
  const syncsWrites = typeof flags === 'number' && (flags & fs.constants.O_DSYNC) !== 0;
  for (const name of syncsWrites ? ['write', 'writev'] : ['datasync']) {
    const real = handle[name].bind(handle);
    handle[name] = async (...given) => {
      if (fs.existsSync(delayFile)) await sleep(Number(fs.readFileSync(delayFile, 'utf8')));
      return real(...given);
    };
  }
  return handle;
};
syncBuiltinESMExports();
