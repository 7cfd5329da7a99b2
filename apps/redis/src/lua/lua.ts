import type { ErrorReply, Reply } from '../resp/reply.js';
import { abortReason } from './abort.js';
import { type Binaries, compileBinaries } from './binaries.js';
import { Interpreter } from './interpreter.js';
import { type ProcessClock, processClock, TimeLimit } from './time-limit.js';

export interface Script {
  /** The SHA-1 of the source, in lower-case hex. */
  readonly sha: string;
  readonly source: Buffer;
}

export interface ScriptRun {
  readonly keys: readonly Buffer[];
  readonly args: readonly Buffer[];
  /** A whole number that decides the sequence of `math.random`. */
  readonly seed: number;
  /**
   * Runs one command for `redis.call` or `redis.pcall`, synchronously; `words[0]` is its name. An `ErrorReply` is raised by the first and
   * returned by the second. An exception ends the script and is thrown by `run`. It must not run another script.
   */
  readonly call: (words: readonly Buffer[]) => Reply;
}

/** Stays usable whatever a script does, and keeps nothing of a run. */
export interface Lua {
  /** Returns the error that Redis gives for a script that does not compile. */
  check(script: Script): ErrorReply | undefined;
  /** `isAborted` says that a limit ended the script, and that its writes are to be discarded. After an ordinary error they stay, as in Redis. */
  run(script: Script, run: ScriptRun): { readonly reply: Reply; readonly isAborted: boolean };
}

export class LuaLoader {
  private lua: Promise<Lua> | undefined;

  constructor(private readonly clock: ProcessClock = processClock) {}

  /** Loads the library at the first call, and again after loading has failed. */
  get(): Promise<Lua> {
    this.lua ??= compileBinaries().then(
      (binaries) => new Sandbox(binaries, this.clock),
      (error: unknown) => {
        this.lua = undefined;
        throw error;
      },
    );
    return this.lua;
  }
}

class Sandbox implements Lua {
  private idle: Interpreter | undefined;

  constructor(
    private readonly binaries: Binaries,
    private readonly clock: ProcessClock,
  ) {}

  check(script: Script): ErrorReply | undefined {
    return this.limited(script, (interpreter) => interpreter.compile(script)).reply;
  }

  run(script: Script, run: ScriptRun): { reply: Reply; isAborted: boolean } {
    return this.limited(script, (interpreter) => interpreter.run(script, run));
  }

  private limited<T>(
    script: Script,
    work: (interpreter: Interpreter) => T,
  ): { reply: T | ErrorReply; isAborted: boolean } {
    const interpreter = this.idle ?? new Interpreter(this.binaries, new TimeLimit(this.clock));
    this.idle = undefined;
    try {
      const reply = work(interpreter);
      // Only an interpreter that came to its end is put back.
      if (!interpreter.hasGrown) {
        interpreter.reset();
        this.idle = interpreter;
      }
      return { reply, isAborted: false };
    } catch (thrown) {
      const reason = abortReason(thrown);
      if (reason === undefined) throw thrown;
      return { reply: { error: `ERR Script aborted: ${reason}. script: ${script.sha}` }, isAborted: true };
    }
  }
}
