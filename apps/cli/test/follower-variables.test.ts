import { expect, it } from '@jest/globals';

import { FakeStore, runCli } from './fake-io.js';

it('a continuous backup refuses a misspelled variable, with which it would follow another cluster', async () => {
  const env = { KV_ENDPOINT: 'there:50051' };
  expect(await runCli(new FakeStore(), ['backup', 'destination', '--follow'], { env })).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('did you mean KV_ENDPOINTS?'),
  });
});

it.each([
  [[], { KV_ENDPOINTS: 'here:50051' }],
  [['--endpoints', 'here:50051'], {}],
])('a continuous backup accepts a similar name beside the real setting: %j and %j', async (flags, given) => {
  const env = { KV_ENDPOINT: 'there:50051', ...given };
  // The destination is checked after the variables, and its refusal ends the command.
  const { stderr } = await runCli(new FakeStore(), [...flags, 'backup', 'ftp://a', '--follow'], { env });
  expect(stderr).toContain('s3://');
});
