import { fileURLToPath } from 'node:url';

import { defineConfig } from 'vite';

export default defineConfig({
  root: fileURLToPath(new URL('web', import.meta.url)),
  // The base is relative, so that the console works under any path of a proxy.
  base: './',
  // Nothing is inlined: the content security policy allows files of the node only.
  build: {
    outDir: '../dist/web',
    emptyOutDir: true,
    assetsDir: '',
    assetsInlineLimit: 0,
    license: { fileName: 'LICENSES.txt' },
  },
});
