/** Jest loads this file in place of `fast-check`. A set-up file would load the library for every test file, and few need it. */
import { configureGlobal } from '../../node_modules/fast-check/lib/fast-check.js';

// Without a seed, fast-check draws other cases in each run, and a commit that passed once could fail later.
configureGlobal({ seed: Number(process.env.KV_TEST_SEED ?? 1) });

export * from '../../node_modules/fast-check/lib/fast-check.js';
