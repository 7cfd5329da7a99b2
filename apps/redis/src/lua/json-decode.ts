import { scriptJsonDepthMax } from './limits.js';
import type { Stack } from './stack.js';

/**
 * Implements `cjson.decode`. It cannot use `JSON.parse`, which would change bytes that are not UTF-8, and would build its whole result
 * outside the limits of time and memory.
 */
export function decodeJson(stack: Stack): number {
  if (stack.top !== 1) stack.raiseBadArgument(1, 'expected 1 argument');
  stack.c.luaL_checklstring(stack.state, 1, 0);
  new Decoder(stack, stack.text(1)).pushDocument();
  return 1;
}

/** Tokens have the names that the error messages of Redis give them. */
const punctuation: Readonly<Record<string, string>> = {
  '{': 'T_OBJ_BEGIN',
  '}': 'T_OBJ_END',
  '[': 'T_ARR_BEGIN',
  ']': 'T_ARR_END',
  ':': 'T_COLON',
  ',': 'T_COMMA',
  '': 'T_END',
};

const space = /[ \t\r\n]*/y;
const literal = /true|false|null|[-+]?\d+(?:\.\d*)?(?:[eE][-+]?\d+)?/y;
const plainBytes = /[^"\\]*/y;
/** Matches one escape sequence: an escaped character, a surrogate pair, or a code unit that is not a surrogate. */
const escape =
  /\\(?:["\\/bfnrt]|u[dD][89abAB][\da-fA-F]{2}\\u[dD][c-fC-F][\da-fA-F]{2}|u(?![dD][89a-fA-F])[\da-fA-F]{4})/y;

class Decoder {
  private offset = 0;
  private tokenOffset = 0;
  private value: string | number | boolean = false;

  constructor(
    private readonly stack: Stack,
    private readonly json: string,
  ) {}

  pushDocument(): void {
    this.pushValue(this.next(), 1);
    this.expect(this.next(), 'T_END', 'the end');
  }

  private pushValue(token: string, depth: number): void {
    const { stack, value } = this;
    if (token === 'T_OBJ_BEGIN' || token === 'T_ARR_BEGIN') this.pushTable(token === 'T_ARR_BEGIN', depth);
    else if (token === 'T_NULL') stack.c.lua_pushlightuserdata(stack.state, 0);
    else if (token === 'T_STRING') stack.pushString(value as string);
    else if (token === 'T_NUMBER') stack.pushNumber(value as number);
    else if (token === 'T_BOOLEAN') stack.pushBoolean(value as boolean);
    else this.fail('value', token);
  }

  private pushTable(isArray: boolean, depth: number): void {
    const { stack } = this;
    if (depth > scriptJsonDepthMax)
      stack.raise(`Found too many nested data structures (${depth}) at character ${this.offset}`);
    stack.reserve();
    stack.c.lua_createtable(stack.state, 0, 0);
    const end = isArray ? 'T_ARR_END' : 'T_OBJ_END';
    let token = this.next();
    if (token === end) return;
    for (let index = 1; ; index++) {
      if (isArray) stack.pushNumber(index);
      else token = this.pushName(token);
      this.pushValue(token, depth + 1);
      stack.c.lua_rawset(stack.state, -3);
      token = this.next();
      if (token === end) return;
      this.expect(token, 'T_COMMA', isArray ? 'comma or array end' : 'comma or object end');
      token = this.next();
    }
  }

  /** Returns the token after the colon. */
  private pushName(token: string): string {
    this.expect(token, 'T_STRING', 'object key string');
    this.stack.pushString(this.value as string);
    this.expect(this.next(), 'T_COLON', 'colon');
    return this.next();
  }

  /** Returns the name of the next token, or what is wrong with it. */
  private next(): string {
    this.match(space);
    this.tokenOffset = this.offset;
    const word = this.match(literal);
    if (word === 'null') return 'T_NULL';
    if (word !== undefined) {
      this.value = word === 'true' || (word !== 'false' && Number(word));
      return typeof this.value === 'number' ? 'T_NUMBER' : 'T_BOOLEAN';
    }
    const character = this.json.charAt(this.offset++);
    return character === '"' ? this.string() : (punctuation[character] ?? 'invalid token');
  }

  private string(): string {
    this.value = this.match(plainBytes)!;
    while (this.json[this.offset] !== '"') {
      this.stack.checkTime();
      const sequence = this.match(escape);
      if (sequence === undefined) {
        this.tokenOffset = this.offset;
        if (this.offset === this.json.length) return 'unexpected end of string';
        return this.json[this.offset + 1] === 'u' ? 'invalid unicode escape code' : 'invalid escape code';
      }
      this.value +=
        Buffer.from(JSON.parse(`"${sequence}"`) as string).toString('latin1') + this.match(plainBytes)!;
    }
    this.offset++;
    return 'T_STRING';
  }

  private match(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.offset;
    const text = pattern.exec(this.json)?.[0];
    this.offset += text?.length ?? 0;
    return text;
  }

  private expect(token: string, wanted: string, description: string): void {
    if (token !== wanted) this.fail(description, token);
  }

  private fail(expected: string, found: string): never {
    return this.stack.raise(`Expected ${expected} but found ${found} at character ${this.tokenOffset + 1}`);
  }
}
