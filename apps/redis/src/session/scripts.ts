import { createHash } from 'node:crypto';

import { cachedScriptBytesMax, cachedScriptsMax, scriptBytesMax, scriptsPerTurnMs } from '../limits.js';
import { LruMap } from '../lru-map.js';
import { type Lua, LuaLoader, type Script, type ScriptRun } from '../lua/lua.js';
import type { Clock } from '../ports.js';
import { CommandError } from '../resp/errors.js';

const busy = { error: 'TRYAGAIN the script was not run, because other scripts keep the gateway busy' };

/** The interpreter, and the scripts that clients have sent to this gateway. It must be loaded before any of them is added or run. */
export class Scripts {
  readonly #loader = new LuaLoader();
  readonly #cache = new LruMap<string, Script>({
    entriesMax: cachedScriptsMax,
    bytesMax: cachedScriptBytesMax,
  });
  readonly #clock: Clock;
  #lua: Lua | undefined;
  /** What scripts have taken of this turn of the event loop. */
  #spentMs: number | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isLoaded(): boolean {
    return this.#lua !== undefined;
  }

  async load(): Promise<void> {
    this.#lua = await this.#loader.get();
  }

  /** @throws CommandError if it is too long, or does not compile */
  add(source: Buffer): Script {
    if (source.length > scriptBytesMax)
      throw new CommandError(`ERR a script may have ${scriptBytesMax} bytes`);
    const sha = createHash('sha1').update(source).digest('hex');
    const cached = this.#cache.get(sha);
    if (cached !== undefined) return cached;
    const script = { sha, source: Buffer.from(source) };
    const refusal = this.#lua!.check(script);
    if (refusal !== undefined) throw new CommandError(refusal.error);
    this.#cache.set(sha, script, source.length);
    return script;
  }

  run(script: Script, run: ScriptRun): ReturnType<Lua['run']> {
    if (this.#spentMs === undefined) setImmediate(() => (this.#spentMs = undefined));
    this.#spentMs ??= 0;
    if (this.#spentMs > scriptsPerTurnMs) return { reply: busy, isAborted: true };
    const beganMs = this.#clock.monotonicMs();
    const result = this.#lua!.run(script, run);
    this.#spentMs += this.#clock.monotonicMs() - beganMs;
    return result;
  }

  find(sha: Buffer): Script | undefined {
    return this.#cache.get(sha.toString('latin1', 0, 41).toLowerCase());
  }
}
