import { expect, it } from '@jest/globals';

import { librariesOf, publicPackages, withDependencies } from '../../../scripts/packages/public-packages.mjs';

it('only @kv/cli installs the AWS SDK, directly or through another package', () => {
  const installsSdk = (name: string) =>
    librariesOf(withDependencies([name])).some(([library]) => /^@(aws|smithy)/.test(library));
  const names = publicPackages().map(({ manifest }) => manifest.name);
  expect(names.filter(installsSdk)).toEqual(['@kv/cli']);
});

it('@kv/node does not install @kv/client, directly or through another package', () => {
  const names = withDependencies(['@kv/node']).map(({ manifest }) => manifest.name);
  expect(names).toContain('@kv/doctor');
  expect(names).not.toContain('@kv/client');
});
