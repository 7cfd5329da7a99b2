/** Calls functions in a child process, so that a measurement does not share its heap and its event loop with another one. */
import { fork } from 'node:child_process';
import { once } from 'node:events';

import { messageOf } from './output.js';

type Functions = Record<string, (argument: never) => Promise<unknown>>;
type Reply = { readonly value: unknown } | { readonly error: string };

export interface WorkerProcess<Served extends Functions> {
  readonly pid: number;
  /** Only one call may be in flight at a time. */
  call<Name extends keyof Served & string>(
    name: Name,
    argument: Parameters<Served[Name]>[0],
  ): Promise<Awaited<ReturnType<Served[Name]>>>;
  stop(): Promise<void>;
}

/** Starts a module that calls `serveParent`. `execArgv` holds flags for Node itself. */
export function startWorker<Served extends Functions>(
  module: URL,
  execArgv: readonly string[] = [],
): WorkerProcess<Served> {
  // The advanced serialization keeps NaN, which JSON turns into null.
  const child = fork(module, {
    execArgv: [...execArgv],
    stdio: ['ignore', 2, 2, 'ipc'],
    serialization: 'advanced',
  });
  const exit = once(child, 'exit') as Promise<[number | null, string | null]>;
  const ended = exit.then(([code, signal]): [Reply] => [
    { error: `the worker process ended with ${signal ?? `exit code ${code!}`}` },
  ]);
  return {
    pid: child.pid!,
    async call(name, argument): Promise<never> {
      // Sending fails if the process has ended, which `ended` reports with the reason.
      child.send({ name, argument }, () => undefined);
      const [reply] = await Promise.race([once(child, 'message') as Promise<[Reply]>, ended]);
      if ('error' in reply) throw new Error(`${name}: ${reply.error}`);
      return reply.value as never;
    },
    async stop() {
      if (child.connected) child.disconnect();
      await exit;
    },
  };
}

/** Answers the calls of the parent process, and ends this process when the parent is gone. */
export function serveParent(functions: Functions): void {
  const reply = (message: Reply): void => void process.send!(message, undefined, undefined, () => undefined);
  process.on('message', ({ name, argument }: { readonly name: string; readonly argument: never }) => {
    functions[name]!(argument).then(
      (value) => reply({ value }),
      (error: unknown) => reply({ error: messageOf(error) }),
    );
  });
  process.on('disconnect', () => process.exit());
}
