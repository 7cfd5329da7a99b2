import { spawn } from 'node:child_process';
import { once } from 'node:events';

import type { Stage } from './stage.js';

export interface FrozenMirror {
  /** Lets the process go on. Resolves when its mirror is synced again, with the entries and the keys that were told as gone. */
  thaw(): Promise<unknown>;
}

const application = `
  import { KvClient } from '@kv/client';

  const [endpoint, prefix] = process.argv.slice(1);
  const mirror = await new KvClient(endpoint, { routing: false }).mirror({ prefix });
  const gone = [];
  mirror.onChange(({ type, key }) => {
    if (type === 'gone') gone.push(key);
    if (type === 'synced') process.send({ entries: Object.fromEntries(mirror), gone: gone.sort() });
  });
  process.on('disconnect', () => process.exit());
  process.send('synced');
`;

/** Another process mirrors a prefix at one node, and is stopped by SIGSTOP once it is synced. */
export async function freezeMirror(stage: Stage, endpoint: string, prefix: string): Promise<FrozenMirror> {
  const child = spawn(process.execPath, ['--input-type=module', '-e', application, endpoint, prefix], {
    cwd: import.meta.dirname,
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
  });
  stage.atEnd(() => child.kill('SIGKILL'));
  const ended = once(child, 'exit').then(() => Promise.reject(new Error('the mirroring process has ended')));
  const nextMessage = async (): Promise<unknown> => (await Promise.race([once(child, 'message'), ended]))[0];
  await nextMessage();
  child.kill('SIGSTOP');
  return {
    thaw() {
      child.kill('SIGCONT');
      return nextMessage();
    },
  };
}
