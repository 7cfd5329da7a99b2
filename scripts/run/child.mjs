import { spawn } from 'node:child_process';
import { delimiter, join } from 'node:path';

import { root } from './workspace.mjs';

/** Jest makes much short-lived garbage, and spends less time collecting it with this option of Node. */
export const largeYoungHeap = '--max-semi-space-size=64';

/** A test file is over before inlined code has repaid the CPU time of compiling it. */
export const withoutInlining = '--no-turbo-inlining';

/** These signals end a run, and are passed on to the child. */
export const forwarded = ['SIGINT', 'SIGTERM', 'SIGHUP'];

/**
 * Runs a command at the root. Resolves to its exit code and, if a signal ended the run, the signal's name. Spawned, not
 * spawnSync: a blocked process could not pass on the signal that ends it, and would leave the tree below running.
 *
 * @param options `stdout` and `stderr` may be descriptors of files, and `env` is added to the environment.
 */
export function runChild(command, args, { stdout = 'inherit', stderr = 'inherit', env = {} } = {}) {
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, {
      cwd: root,
      env: { ...childEnvironment(), ...env },
      stdio: ['ignore', stdout, stderr],
    });
    let interruptedBy;
    const forward = (signal) => {
      interruptedBy = signal;
      child.kill(signal);
    };
    for (const signal of forwarded) process.on(signal, forward);
    const settle = (act) => {
      for (const signal of forwarded) process.off(signal, forward);
      act();
    };
    child.on('error', (error) => settle(() => reject(error)));
    child.on('exit', (code, signal) =>
      settle(() => resolve({ exitCode: code ?? 1, interruptedBy: interruptedBy ?? signal ?? undefined })),
    );
  });
}

/**
 * Without what npm added for this script (a child npm or pnpm would take it for its own configuration), and with
 * the pinned tools on the PATH.
 */
function childEnvironment() {
  const kept = Object.entries(process.env).filter(([name]) => !/^(npm_|INIT_CWD$)/i.test(name));
  const environment = Object.fromEntries(kept);
  return {
    ...environment,
    // Windows spells it `Path`. Only `process.env` ignores the case, and of two spellings `spawn` passes on `PATH`.
    PATH: [join(root, 'node_modules', '.bin'), process.env.PATH].join(delimiter),
  };
}
