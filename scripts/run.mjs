// Runs npm start, npm test, npm run kv and the other commands of run/command.mjs, from a fresh clone with only Node and npm.
// No dependencies: this runs before anything is installed. What follows the version check is loaded after it,
// because an old Node might not even parse it.
//
// The scripts that can run for ever begin with `set _=; node() { exec node "$@"; } &&`, which both kinds of shell accept. A Unix
// shell then replaces itself with Node; Debian's sh would otherwise stay in between, and swallow the signals that npm passes on.
// cmd.exe has no `exec`, and takes everything before `&&` as the value of an unused variable.
import { readFileSync } from 'node:fs';

const { engines } = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8'));
const wantedMajor = Number(engines.node.replace('>=', ''));

if (Number.parseInt(process.versions.node, 10) < wantedMajor) {
  process.stderr.write(`This needs Node ${wantedMajor} or newer; this is Node ${process.versions.node}.\n`);
  process.exitCode = 1;
} else {
  import('./run/command.mjs').then(({ runCommand }) => runCommand(process.argv.slice(2)));
}
