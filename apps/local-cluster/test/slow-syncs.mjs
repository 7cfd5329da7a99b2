/** Loaded into a node with `--import`. It delays each sync by the milliseconds in the file `DATA-DIRECTORY.delay`, if that exists. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';

const delayFile = `${process.argv[process.argv.indexOf('--data-dir') + 1]}.delay`;
const { open } = fs.promises;
const { writev } = fs;
/** A write to one of these descriptors is also a sync. */
const syncingDescriptors = new Set();

async function delay() {
  if (fs.existsSync(delayFile)) await sleep(Number(fs.readFileSync(delayFile, 'utf8')));
}

fs.promises.open = async (path, flags, mode) => {
  const handle = await open(path, flags, mode);
  if (typeof flags === 'number' && (flags & fs.constants.O_DSYNC) !== 0) syncingDescriptors.add(handle.fd);
  else syncingDescriptors.delete(handle.fd);
  const datasync = handle.datasync.bind(handle);
  handle.datasync = () => delay().then(datasync);
  return handle;
};
fs.writev = (fd, ...rest) => {
  if (syncingDescriptors.has(fd)) void delay().then(() => writev(fd, ...rest));
  else writev(fd, ...rest);
};
syncBuiltinESMExports();
