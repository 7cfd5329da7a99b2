import { expect, it } from '@jest/globals';

import type { NodeOptions } from '../src/index.js';
import { startGrpcNode } from './grpc-node.js';
import { tickingPorts } from './ticking-ports.js';

it('a node without users does not start beyond loopback, and names both ways out', async () => {
  await expect(startGrpcNode({ host: '203.0.113.7' })).rejects.toMatchObject({
    reason: 'usage',
    message: expect.stringMatching(/--users.*--open-access/),
  });
});

/** Returns the status of each path at a node that is told to open its HTTP port to all, but really listens on loopback. */
async function statusesOf(options: Partial<NodeOptions>, paths: readonly string[]): Promise<number[]> {
  const http = tickingPorts().http!;
  const { node } = await startGrpcNode(
    { httpHost: '0.0.0.0', httpPort: 0, ...options },
    { http: { ...http, listen: ({ port }, server) => http.listen({ host: '127.0.0.1', port }, server) } },
  );
  const post = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{"key":"a"}' };
  const statusOf = async (path: string): Promise<number> => {
    const response = await fetch(
      `http://127.0.0.1:${node.httpPort}${path}`,
      path.startsWith('/api') ? post : {},
    );
    await response.arrayBuffer();
    return response.status;
  };
  return Promise.all(paths.map(statusOf)).finally(() => node.stop());
}

it('an HTTP port beyond loopback serves health checks and metrics without users, but no keys', async () => {
  const forKeys = ['get', 'put', 'delete', 'list', 'explain', 'usage', 'top'].map((name) => `/api/${name}`);
  expect(await statusesOf({}, ['/readyz', '/metrics', ...forKeys])).toEqual([
    200,
    200,
    ...forKeys.map(() => 403),
  ]);
});

it('with open access, the console serves keys beyond loopback', async () => {
  expect(await statusesOf({ openAccess: true }, ['/', '/api/get'])).toEqual([200, 200]);
});
