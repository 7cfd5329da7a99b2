/** Earlier releases had the diagnosis at `@kv/cli/doctor`, so this entry point stays. */
export { diagnose, type DiagnosisPorts, type Finding, type Remedy } from '@kv/doctor';
