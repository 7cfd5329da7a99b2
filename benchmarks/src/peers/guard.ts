/** Runs a program, and ends it when the parent process is gone. Redis and etcd would otherwise outlive a benchmark that was killed. */
import { spawn } from 'node:child_process';

const [program, ...words] = process.argv.slice(2);
const killAfterMs = 5_000;

const child = spawn(program!, words, { stdio: ['ignore', 'inherit', 'inherit'] });
child.on('error', (error) => {
  process.stderr.write(`${error.message}\n`);
  process.exit(1);
});
process.send?.({ pid: child.pid }, undefined, undefined, () => undefined);
child.on('exit', (code) => process.exit(code ?? 1));
process.on('disconnect', stop);
// The parent may have gone while this module was loading.
if (!process.connected) stop();
// Ctrl-C in a terminal reaches this process too, but it must stay until the program has ended.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => undefined);

function stop(): void {
  child.kill('SIGTERM');
  setTimeout(() => child.kill('SIGKILL'), killAfterMs).unref();
}
