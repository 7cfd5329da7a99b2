import type { TurnBudget } from '../turn-budget.js';

/** A pattern of MATCH: `*`, `?`, classes such as `[a-z]` and `[^x]`, and `\` before a character that stands for itself. */
export class Glob {
  /** The literal start of the pattern, with which every matching key begins. */
  readonly prefix: Buffer;
  readonly #tokens: Token[] = [];

  constructor(pattern: Buffer) {
    for (let at = 0; at < pattern.length; at += 1) {
      const byte = pattern[at]!;
      if (byte === asterisk) this.#tokens.push('many');
      else if (byte === questionMark) this.#tokens.push(anyByte);
      else if (byte === openBracket) at = this.#addClass(pattern, at + 1);
      else this.#tokens.push(byte === backslash && at + 1 < pattern.length ? pattern[++at]! : byte);
    }
    const literals = this.#tokens.findIndex((token) => typeof token !== 'number');
    this.prefix = Buffer.from(this.#tokens.slice(0, literals < 0 ? undefined : literals) as number[]);
  }

  /**
   * Backtracks only to the latest `*`, so the cost is at most the length of the pattern times the length of the key.
   *
   * @throws BusyError
   */
  matches(key: Uint8Array, budget?: TurnBudget): boolean {
    budget?.check();
    const tokens = this.#tokens;
    let token = 0;
    let retry: { token: number; at: number } | undefined;
    for (let at = 0; at < key.length;) {
      const next = tokens[token];
      if (next === 'many') retry = { token: ++token, at };
      else if (typeof next === 'number' ? next === key[at] : next?.[key[at]!] === 1) {
        token += 1;
        at += 1;
      } else if (retry === undefined) return false;
      else {
        token = retry.token;
        at = ++retry.at;
        // A member of a set can be a thousand times as long as a key.
        if (at % 1024 === 0) budget?.check();
      }
    }
    while (tokens[token] === 'many') token += 1;
    return token === tokens.length;
  }

  /** Adds a character class, and returns the index of its end. As in Redis, an unclosed class ends with the pattern. */
  #addClass(pattern: Buffer, start: number): number {
    const isNegated = pattern[start] === caret;
    const bytes = new Uint8Array(256).fill(Number(isNegated));
    let at = start + Number(isNegated);
    for (; at < pattern.length && pattern[at] !== closeBracket; at += 1) {
      const isEscaped = pattern[at] === backslash && at + 1 < pattern.length;
      const from = pattern[isEscaped ? ++at : at]!;
      const to =
        !isEscaped && pattern[at + 1] === dash && at + 2 < pattern.length ? pattern[(at += 2)]! : from;
      bytes.fill(Number(!isNegated), Math.min(from, to), Math.max(from, to) + 1);
    }
    this.#tokens.push(bytes);
    return at;
  }
}

/** A token matches one literal byte, one byte from a set, or (`many`) any run of bytes. */
type Token = number | Uint8Array | 'many';

const anyByte = new Uint8Array(256).fill(1);
const [asterisk, questionMark, openBracket, closeBracket, backslash, caret, dash] = Buffer.from('*?[]\\^-');
