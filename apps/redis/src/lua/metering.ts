/**
 * Makes a WebAssembly module interruptible. Lua's own hook runs only between Lua instructions, so it never sees a backtracking pattern, a
 * long `table.sort` or the compiler. The `timeout` of `node:vm` sees them, but starts a thread for each script and counts elapsed time.
 *
 * So the binary is rewritten as it is loaded. It gets one more global, a counter. Each function and each round of a loop begins by counting
 * down, and at zero calls an imported function, which returns the next count or throws. Code cannot run for long without doing either.
 *
 * The format is that of https://webassembly.github.io/spec/core/binary/.
 */
export function withMetering(binary: Uint8Array, refillFunctionIndex: number): Uint8Array {
  const reader = new Reader(binary);
  const parts = [reader.take(headerBytes)];
  let step: Uint8Array | undefined;
  while (!reader.isAtEnd) {
    const id = reader.byte();
    let content = reader.take(reader.unsigned());
    if (id === section.global) {
      const globals = new Reader(content);
      const count = globals.unsigned();
      content = Buffer.concat([unsigned(count + 1), globals.rest(), counterGlobal]);
      // The counter's index follows those of the module's own globals, since the library imports none.
      step = countDown({ counterIndex: count, refillFunctionIndex });
    } else if (id === section.code) {
      if (step === undefined) throw new Error('The WebAssembly module has no section of globals.');
      content = meteredCode(new Reader(content), step);
    }
    parts.push(Uint8Array.of(id), unsigned(content.length), content);
  }
  return Buffer.concat(parts);
}

const headerBytes = 8;
const section = { global: 6, code: 10 };
const op = {
  loop: 0x03,
  if: 0x04,
  end: 0x0b,
  call: 0x10,
  get: 0x23,
  set: 0x24,
  const: 0x41,
  eqz: 0x45,
  sub: 0x6b,
};
const type = { i32: 0x7f, none: 0x40 };
const mutable = 1;
const counterGlobal = Uint8Array.of(type.i32, mutable, op.const, 0, op.end);

/**
 * Returns the code for `if (counter === 0) counter = refill(); counter -= 1`. In this order, a refill that throws leaves the counter at
 * zero.
 */
function countDown(indexes: { counterIndex: number; refillFunctionIndex: number }): Uint8Array {
  const get = [op.get, ...unsigned(indexes.counterIndex)];
  const set = [op.set, ...unsigned(indexes.counterIndex)];
  const refill = [op.call, ...unsigned(indexes.refillFunctionIndex), ...set];
  return Uint8Array.from(
    [get, op.eqz, op.if, type.none, refill, op.end, get, op.const, 1, op.sub, set].flat(),
  );
}

function meteredCode(code: Reader, step: Uint8Array): Uint8Array {
  const count = code.unsigned();
  const parts = [unsigned(count)];
  for (let index = 0; index < count; index++) {
    const body = meteredFunction(code.take(code.unsigned()), step);
    parts.push(unsigned(body.length), body);
  }
  return Buffer.concat(parts);
}

function meteredFunction(bytes: Uint8Array, step: Uint8Array): Uint8Array {
  const body = new Reader(bytes);
  // Each group of locals is a count and a type.
  body.skipIntegers(2 * body.unsigned());
  let copied = body.offset;
  const parts = [bytes.subarray(0, copied), step];
  while (!body.isAtEnd) {
    const opcode = body.byte();
    skipOperands(body, opcode);
    if (opcode === op.loop) {
      parts.push(bytes.subarray(copied, body.offset), step);
      copied = body.offset;
    }
  }
  return Buffer.concat([...parts, bytes.subarray(copied)]);
}

/** Knows WebAssembly 1.0 and sign extension. A build of the library that uses more is refused, not misread. */
function skipOperands(body: Reader, opcode: number): void {
  const within = (first: number, last: number): boolean => opcode >= first && opcode <= last;
  // Arithmetic; unreachable and nop; else, end and return; drop and select.
  if (within(0x45, 0xc4) || opcode <= 0x01 || [0x05, 0x0b, 0x0f, 0x1a, 0x1b].includes(opcode)) return;
  // Variables; the memory's size and integer constants; blocks; branches; call.
  if (
    within(0x20, 0x24) ||
    within(0x3f, 0x42) ||
    within(0x02, 0x04) ||
    within(0x0c, 0x0d) ||
    opcode === op.call
  )
    body.skipIntegers(1);
  // Loads and stores; call_indirect.
  else if (within(0x28, 0x3e) || opcode === 0x11) body.skipIntegers(2);
  // br_table.
  else if (opcode === 0x0e) body.skipIntegers(body.unsigned() + 1);
  // Floating-point constants.
  else if (within(0x43, 0x44)) body.take(opcode === 0x43 ? 4 : 8);
  else throw new Error(`The WebAssembly instruction 0x${opcode.toString(16)} is not known.`);
}

/** Writes an integer as LEB128. */
function unsigned(value: number): Uint8Array {
  const bytes = [];
  for (; value >= 0x80; value >>>= 7) bytes.push((value & 0x7f) | 0x80);
  return Uint8Array.of(...bytes, value);
}

class Reader {
  offset = 0;

  constructor(private readonly bytes: Uint8Array) {}

  get isAtEnd(): boolean {
    return this.offset >= this.bytes.length;
  }

  byte(): number {
    return this.bytes[this.offset++]!;
  }

  take(length: number): Uint8Array {
    return this.bytes.subarray(this.offset, (this.offset += length));
  }

  rest(): Uint8Array {
    return this.take(this.bytes.length - this.offset);
  }

  unsigned(): number {
    const byte = this.byte();
    return byte >= 0x80 ? byte - 0x80 + 0x80 * this.unsigned() : byte;
  }

  skipIntegers(count: number): void {
    for (; count > 0; count--) this.unsigned();
  }
}
