/**
 * The root's `file:` dependencies are for applications that install it, and name folders that exist only once it is packed.
 * pnpm refuses a `file:` folder that is missing, so the workspace is installed without them.
 */
function readPackage(manifest) {
  if (manifest.name !== 'kv') return manifest;
  const others = Object.entries(manifest.dependencies).filter(([, version]) => !version.startsWith('file:'));
  return { ...manifest, dependencies: Object.fromEntries(others) };
}

module.exports = { hooks: { readPackage } };
