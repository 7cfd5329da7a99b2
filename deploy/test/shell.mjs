import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';

const commandMsMax = 15 * 60_000;

/** Runs commands with bash. They reach no Docker engine and no cluster until a test has put one into `env`. */
export class Shell {
  env = {
    ...Object.fromEntries(
      Object.entries(process.env).filter(
        ([name]) => !/^(KV_|HELM_KUBE|HELM_NAMESPACE|KUBERNETES_|DOCKER_CONTEXT|COMPOSE_|BUILDX_)/.test(name),
      ),
    ),
    KUBECONFIG: '/nonexistent/kubeconfig',
    DOCKER_HOST: 'unix:///nonexistent/docker.sock',
  };

  constructor(directory) {
    this.directory = directory;
  }

  /** Resolves to the exit code, the trimmed standard output, and all output. `args` become `$1` and so on. */
  attempt = (script, ...args) =>
    new Promise((resolve) => {
      const options = { cwd: this.directory, env: this.env, timeout: commandMsMax, maxBuffer: 256 << 20 };
      const ended = (error, stdout, stderr) =>
        resolve({
          code: error ? (error.code ?? error.signal) : 0,
          stdout: stdout.trim(),
          output: stdout + stderr,
        });
      execFile('bash', ['-e', '-o', 'pipefail', '-c', script, 'bash', ...args], options, ended).stdin.end();
    });

  /** Resolves to the trimmed standard output of commands that have to succeed. */
  run = async (script, ...args) => {
    const { code, stdout, output } = await this.attempt(script, ...args);
    assert.equal(code, 0, `exit code ${code} of:\n${[script, ...args].join(' ')}\n${output}`);
    return stdout;
  };

  /** Resolves to the output of commands that have to fail. */
  fails = async (script, ...args) => {
    const { code, output } = await this.attempt(script, ...args);
    assert.notEqual(code, 0, `this should have failed:\n${script}\n${output}`);
    return output;
  };
}

/** Repeats the check until it no longer throws, for up to five minutes. */
export async function eventually(check) {
  for (const endMs = Date.now() + 5 * 60_000; ; await sleep(2_000)) {
    try {
      return await check();
    } catch (error) {
      if (Date.now() > endMs) throw error;
    }
  }
}
