import { createHash } from 'node:crypto';

import { LRUCache } from 'lru-cache';

import { cachedScriptBytesMax, cachedScriptsMax, scriptBytesMax } from '../limits.js';
import { type Lua, LuaLoader } from '../lua/lua.js';
import type { Script, ScriptRun } from '../lua/script.js';
import type { ProcessClock } from '../lua/time-limit.js';
import { CommandError, refusal } from '../resp/errors.js';
import { sizeOf } from '../resp/reply.js';
import type { TurnBudget } from '../turn-budget.js';

/** Holds the interpreter, and the scripts that clients have sent to this gateway. `load` must finish before a script is added or run. */
export class Scripts {
  readonly #loader: LuaLoader;
  readonly #cache = new LRUCache<string, Script>({
    max: cachedScriptsMax,
    maxSize: cachedScriptBytesMax,
    // The cache refuses a size of 0, which an empty script has.
    sizeCalculation: ({ source }) => Math.max(1, source.length),
  });
  readonly #budget: TurnBudget;
  #lua: Lua | undefined;

  constructor(budget: TurnBudget, clock?: ProcessClock) {
    this.#loader = new LuaLoader(clock);
    this.#budget = budget;
  }

  get isLoaded(): boolean {
    return this.#lua !== undefined;
  }

  async load(): Promise<void> {
    this.#lua = await this.#loader.get();
  }

  /** @throws CommandError if it is too long, or does not compile; BusyError */
  add(source: Buffer): Script {
    if (source.length > scriptBytesMax) throw refusal(`a script may have ${scriptBytesMax} bytes`);
    const sha = createHash('sha1').update(source).digest('hex');
    const cached = this.#cache.get(sha);
    if (cached !== undefined) return cached;
    this.#budget.check();
    // `Buffer.alloc` avoids the pool of small buffers, where a cached script would keep the whole pool in memory.
    const script = { sha, source: Buffer.alloc(source.length, source) };
    const failure = this.#lua!.check(script);
    if (failure !== undefined) throw new CommandError(failure.error);
    this.#cache.set(sha, script);
    return script;
  }

  /** @throws BusyError */
  run(script: Script, run: ScriptRun): ReturnType<Lua['run']> {
    this.#budget.check();
    const result = this.#lua!.run(script, run);
    this.#budget.countReply(sizeOf(result.reply));
    return result;
  }

  find(sha: Buffer): Script | undefined {
    return this.#cache.get(sha.toString('latin1', 0, 41).toLowerCase());
  }
}
