import { createHash } from 'node:crypto';

import { cachedScriptBytesMax, cachedScriptsMax, scriptBytesMax } from '../limits.js';
import { LruMap } from '../lru-map.js';
import { type Lua, LuaLoader, type Script, type ScriptRun } from '../lua/lua.js';
import { CommandError } from '../resp/errors.js';
import { sizeOf } from '../resp/reply.js';
import type { TurnBudget } from '../turn-budget.js';

/** The interpreter, and the scripts that clients have sent to this gateway. It must be loaded before any of them is added or run. */
export class Scripts {
  readonly #loader = new LuaLoader();
  readonly #cache = new LruMap<string, Script>({
    entriesMax: cachedScriptsMax,
    bytesMax: cachedScriptBytesMax,
  });
  readonly #budget: TurnBudget;
  #lua: Lua | undefined;

  constructor(budget: TurnBudget) {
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
    if (source.length > scriptBytesMax)
      throw new CommandError(`ERR a script may have ${scriptBytesMax} bytes`);
    const sha = createHash('sha1').update(source).digest('hex');
    const cached = this.#cache.get(sha);
    if (cached !== undefined) return cached;
    this.#budget.check();
    // The copy is not from the pool of small buffers, where it would keep its neighbours in memory.
    const script = { sha, source: Buffer.alloc(source.length, source) };
    const refusal = this.#lua!.check(script);
    if (refusal !== undefined) throw new CommandError(refusal.error);
    this.#cache.set(sha, script, source.length);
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
