import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

import { expect, it } from '@jest/globals';

const program = `
  import { registerHooks } from 'node:module';
  registerHooks({ load: (url, context, next) => (console.log(url), next(url, context)) });
  await import(${JSON.stringify(new URL('../dist/index.js', import.meta.url).href)});
  await import(${JSON.stringify(new URL('../dist/http/open-http-port.js', import.meta.url).href)});
`;

it('a node with an HTTP port starts without loading the queue', async () => {
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program]);
  expect(stdout).toContain('/user-reads.js');
  expect(stdout).not.toContain('/queue/dist/');
});
