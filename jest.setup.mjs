import fc from 'fast-check';

// Without a seed, fast-check draws other cases in each run, and a commit that passed once could fail later.
fc.configureGlobal({ seed: Number(process.env.KV_TEST_SEED ?? 1) });

// Jest raises the limit to 100 frames, and every `expect` captures a stack. This is Node's default.
Error.stackTraceLimit = 10;
