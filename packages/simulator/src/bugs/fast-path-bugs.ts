import type { DeliberateBug } from './deliberate-bug.js';
import { replacing } from './seams.js';

const fastPath = { rule: 'Fast path', profile: 'fast-path-races' } as const;
const recovery = { rule: 'Write recovery', profile: 'fast-path-races' } as const;

const write = 'replication/coordinator/writes/write.js';
const writeRecovery = 'replication/coordinator/writes/write-recovery.js';
const versionMemory = 'replication/replica/version-memory.js';

/** Bugs in the writes that propose a version, and in their recovery. */
export const fastPathBugs: readonly DeliberateBug[] = [
  {
    ...fastPath,
    name: 'own-copy-not-checked',
    breaks: 'a coordinator sends a proposed version on, although its own copy is newer',
    checker: 'later-wins',
    ...replacing({ file: versionMemory, code: 'isAbove(version, engine.peek(key))', instead: 'true' }),
  },
  {
    ...fastPath,
    name: 'coordinator-stores-first',
    breaks: 'a coordinator stores a proposed version before another owner has',
    checker: 'once',
    ...replacing({
      file: 'replication/coordinator/batching/proposed-batch.js',
      code: 'this.#held.push(member);',
      instead:
        '{ this.#held.push(member); this.context.replica(member)?.write(this.request, { onAnswers() {} }); }',
    }),
  },
  {
    ...fastPath,
    name: 'suspect-stores-proposal',
    breaks: 'an owner that has lost data stores a proposed version before it is rebuilt',
    checker: 'later-wins',
    ...replacing({
      file: 'replication/replica/local-writes.js',
      code: '|| guard.abstains(guard.partitionOf(facts.keyHash))',
      instead: '',
    }),
  },
  {
    ...fastPath,
    name: 'silence-declines',
    breaks: 'a coordinator declines a proposed version although the answer of an owner was lost',
    checker: 'once',
    ...replacing({ file: write, code: 'storedNothing(each)', instead: 'true' }),
  },
  {
    ...fastPath,
    name: 'repeated-proposal-is-new',
    breaks: 'a coordinator declines a proposed version that an earlier attempt may have stored',
    checker: 'once',
    ...replacing({ file: write, code: "proposal === 'repeated'", instead: 'false' }),
  },
  {
    ...fastPath,
    name: 'age-not-added',
    breaks: 'the time to live counts from the proposed version, which is older than its put',
    checker: 'expiry',
    ...replacing({
      file: 'client/operations/fan-out/fast-path.js',
      code: 'nodeMs - physicalMs(timestamp)',
      instead: '0',
    }),
  },
  {
    ...fastPath,
    name: 'expired-value-is-previous',
    breaks: 'a put reports a previous value that has expired since its version was reserved',
    checker: 'expiry',
    ...replacing({ file: write, code: 'isGone ?', instead: 'false ?' }),
  },
  {
    ...recovery,
    name: 'recovery-ignores-newer-record',
    breaks: 'a recovery proves a version although its read has found a newer record',
    checker: 'later-wins',
    ...replacing({ file: writeRecovery, code: 'compareVersions(newest, reserved) <= 0', instead: 'true' }),
  },
  {
    ...recovery,
    name: 'stored-version-forgotten',
    breaks: 'an owner denies a version that it has stored',
    checker: 'once',
    ...replacing({ file: versionMemory, code: "(isPassed || kind === 'stored')", instead: 'isPassed' }),
  },
  {
    ...recovery,
    name: 'write-back-forgotten',
    breaks: 'an owner denies a version whose write-back it has acknowledged',
    checker: 'once',
    ...replacing({
      file: versionMemory,
      code: "(isPassed || kind === 'stored')",
      instead: "kind === 'stored'",
    }),
  },
  {
    ...recovery,
    name: 'denial-below-horizon',
    breaks: 'an owner denies a version that it may have stored before its restart',
    checker: 'once',
    ...replacing({ file: versionMemory, code: '|| version.timestamp <= this.#horizon', instead: '' }),
  },
  {
    ...recovery,
    name: 'denial-hides-promise',
    breaks: 'a version is void although an update has built on the copy of a third owner',
    checker: 'once',
    ...replacing({
      file: versionMemory,
      code: 'this.#firstPromise(key, keyHash, version)',
      instead: 'Infinity',
    }),
  },
  {
    ...recovery,
    name: 'mark-acknowledges-proposal',
    breaks: 'a version that is not proven is acknowledged because its trace ends at a mark',
    checker: 'later-wins',
    ...replacing({
      file: writeRecovery,
      code: '{ write, version, ...finding }',
      instead: '{ write, version }',
    }),
  },
  {
    ...recovery,
    name: 'denied-version-written-back',
    breaks: 'an owner acknowledges the write-back of a version that it has denied',
    checker: 'once',
    ...replacing({
      file: versionMemory,
      code: 'this.#deniedUpTo = Math.max(this.#deniedUpTo, version.timestamp);',
      instead: '',
    }),
  },
  {
    ...recovery,
    name: 'restart-forgets-denial',
    breaks: 'an owner acknowledges the write-back of a version that it has denied before its restart',
    checker: 'once',
    ...replacing({
      file: versionMemory,
      code: 'this.#deniedUpTo = Math.max(this.#deniedUpTo, this.#horizon);',
      instead: '',
    }),
  },
];
