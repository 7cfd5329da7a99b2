import { expect, it } from '@jest/globals';

import { FakeStore, runCli } from './fake-io.js';

it('a continuous backup refuses a misspelled variable, with which it would follow another cluster', async () => {
  const env = { KV_ENDPOINT: 'there:50051' };
  expect(await runCli(new FakeStore(), ['backup', 'destination', '--follow'], { env })).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('did you mean KV_ENDPOINTS?'),
  });
});
