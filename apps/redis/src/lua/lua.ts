import type { ErrorReply, Reply } from '../resp/reply.js';
import { abortReason } from './abort.js';
import { type Binaries, compileBinaries } from './binaries.js';
import { Interpreter } from './interpreter.js';
import type { Script, ScriptRun } from './script.js';
import { processClock } from './process-clock.adapter.js';
import { type ProcessClock, TimeLimit } from './time-limit.js';

/** A Lua sandbox. It stays usable whatever a script does, and keeps no state between runs. */
export interface Lua {
  /** Returns the error that Redis gives for a script that does not compile. */
  check(script: Script): ErrorReply | undefined;
  /** `isAborted` says that a limit ended the script, and that its writes are to be discarded. After an ordinary error they stay, as in Redis. */
  run(script: Script, run: ScriptRun): { readonly reply: Reply; readonly isAborted: boolean };
}

export class LuaLoader {
  private lua: Promise<Lua> | undefined;

  constructor(private readonly clock = processClock) {}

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
      // An interpreter is reused only if it finished without an exception and its memory has not grown.
      if (!interpreter.hasGrown) {
        interpreter.reset();
        this.idle = interpreter;
      }
      return { reply, isAborted: false };
    } catch (thrown) {
      const reason = abortReason(thrown);
      if (reason === undefined) throw thrown;
      return {
        reply: { error: `REFUSED Script aborted: ${reason}. script: ${script.sha}` },
        isAborted: true,
      };
    }
  }
}
