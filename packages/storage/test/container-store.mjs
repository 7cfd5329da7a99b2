// Runs the commands on its standard input against the store in a directory, and answers each with a line. It
// ends with its input, without closing the store. Run by container-lock.test.ts.
import { spawn } from 'node:child_process';
import cluster from 'node:cluster';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { Worker } from 'node:worker_threads';

import { open } from '@kv/storage';

const [, , directory] = process.argv;
let store;

const commands = {
  async open() {
    store = await open(directory);
  },
  put: () => store.put('key', 'value'),
  get: () => store.get('key'),
  close: () => store.close(),
  /** Starts a child process that outlives this one, and returns its id. */
  spawn() {
    const child = spawn('sleep', ['600'], { stdio: 'ignore' });
    child.unref();
    return child.pid;
  },
  /** Opens the store in a worker thread, and terminates that. */
  async thread() {
    const code = `import('@kv/storage').then(({ open }) => open(${JSON.stringify(directory)}))
      .then(() => require('node:worker_threads').parentPort.on('message', () => {}).postMessage('open'))`;
    const worker = new Worker(code, { eval: true });
    await once(worker, 'message');
    await worker.terminate();
  },
  /** Opens the store in a worker of node:cluster. */
  fork: async () => (await once(cluster.fork(), 'message'))[0],
};

const run = async (command) => {
  try {
    return (await commands[command]()) ?? 'ok';
  } catch (error) {
    return error.message;
  }
};

if (cluster.isWorker) process.send(await run('open'));
else for await (const line of createInterface({ input: process.stdin })) console.log(await run(line));
