/** Tells Node that dist/cjs of the package in the current folder holds CommonJS. */
import { copyFileSync } from 'node:fs';

copyFileSync(new URL('commonjs.json', import.meta.url), 'dist/cjs/package.json');
