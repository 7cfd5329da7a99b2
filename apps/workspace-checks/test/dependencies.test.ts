import { expect, it } from '@jest/globals';

import { publicPackages, withDependencies } from '../../../scripts/packages/public-packages.mjs';

it('only @kv/cli installs the AWS SDK, directly or through another package', () => {
  const installsSdk = (name: string) =>
    withDependencies([name])
      .flatMap(({ manifest }) => Object.keys(manifest.dependencies ?? {}))
      .some((library) => /^@(aws|smithy)/.test(library));
  const names = publicPackages().map(({ manifest }) => manifest.name);
  expect(names.filter(installsSdk)).toEqual(['@kv/cli']);
});

it('@kv/node does not install @kv/client, directly or through another package', () => {
  const names = withDependencies(['@kv/node']).map(({ manifest }) => manifest.name);
  expect(names).toContain('@kv/doctor');
  expect(names).not.toContain('@kv/client');
});
