/** Settings that every linter accepts, and that fail only on the real platform. */
import { expect, it } from '@jest/globals';
import { parse, parseAllDocuments } from 'yaml';

import { readDeployFile } from './deployments.js';

it('no Compose service disables its health check, on which `up --wait` would fail', () => {
  const { services } = parse(readDeployFile('compose.yaml'), { merge: true }) as {
    services: Record<string, { healthcheck?: object }>;
  };
  const checks = Object.values(services).flatMap(({ healthcheck }) => healthcheck ?? []);
  expect(checks).toEqual([{ test: ['CMD', 'true'] }]);
});

it('Kubernetes starts all pods at once, and stops none while another is not ready', () => {
  const specsOf = (kind: string): unknown[] =>
    parseAllDocuments(readDeployFile('kubernetes.yaml'))
      .filter((manifest) => manifest.get('kind') === kind)
      .map((manifest) => (manifest.toJS() as { spec: unknown }).spec);
  expect(specsOf('StatefulSet')).toMatchObject([
    { podManagementPolicy: 'Parallel', updateStrategy: { type: 'OnDelete' } },
  ]);
  expect(specsOf('PodDisruptionBudget')).toMatchObject([{ maxUnavailable: 1 }]);
  expect(specsOf('Service')[0]).toMatchObject({ clusterIP: 'None', publishNotReadyAddresses: true });
});

it('the GitHub workflow installs the programs that .ci/run installs only as root', () => {
  const [before] = readDeployFile('../.github/workflows/ci.yml').split('- run: bash .ci/run');
  expect(before).toMatch(/sudo apt-get install .* redis-server prometheus$/m);
});
