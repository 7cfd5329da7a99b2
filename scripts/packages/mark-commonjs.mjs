/** Finishes the CommonJS build of the package in the current folder. */
import { finishCommonJs } from '../run/finish-commonjs.mjs';

finishCommonJs(process.cwd());
