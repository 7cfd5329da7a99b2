import { Abort } from './abort.js';
import { type Binaries, refillImport } from './binaries.js';
import type { CApi } from './c-api.js';
import { scriptClockIntervalSteps, scriptMemoryBytesMax } from './limits.js';
import {
  pageBytes,
  type WasmFunction,
  type WasmImports,
  type WasmMemory,
  type WasmTable,
  webAssembly,
} from './web-assembly.js';

/** What Emscripten, the compiler of the library, exports beside Lua. */
interface Runtime {
  readonly memory: WasmMemory;
  readonly __indirect_function_table: WasmTable;
  __wasm_call_ctors(): void;
  emscripten_stack_init(): void;
  emscripten_stack_get_base(): number;
  emscripten_stack_get_end(): number;
  stackSave(): number;
  stackRestore(pointer: number): void;
  setThrew(threw: number, value: number): void;
  malloc(bytes: number): number;
  free(pointer: number): void;
}

/**
 * Lua raises errors by `longjmp`, which the compiled code expects as an exception. One object is reused, to save the cost of stack traces.
 */
const longjmp = new Error('longjmp');

/** No function of the library has a frame this large, so a stretch of zeros of this length lies beyond the stack that was used. */
const unusedStack = Buffer.alloc(16 * 1024);

/**
 * One instance of the library, with nothing of the outside world. All its state is in its memory:
 *
 *     | static data | ← C stack | heap → |        free        |
 *     0          stackEnd   stackBase  heapEnd
 *
 * `saveMemory` copies the static data and the heap, and returns a function that puts them back. That costs a few microseconds, and it leaves
 * nothing of a script, whatever the script did to tables, metatables or the random generator.
 */
export class Machine {
  readonly c: CApi & Runtime;
  /** This view is replaced when the memory grows, which any call into the library can cause. */
  memory: Buffer;
  hasGrown = false;
  /** The address of a word for results that the C API returns through a pointer. */
  readonly scratch: number;
  private readonly stackEnd: number;
  private readonly stackBase: number;
  private readonly heapEndAddress: number;

  /** `checkTime` is called often while the library works, and throws to end the work. */
  constructor(
    private readonly binaries: Binaries,
    readonly checkTime: () => void,
  ) {
    this.c = new (webAssembly().Instance)(binaries.lua, this.imports()).exports as CApi & Runtime;
    this.memory = Buffer.from(this.c.memory.buffer);
    this.c.emscripten_stack_init();
    this.stackEnd = this.c.emscripten_stack_get_end();
    this.stackBase = this.c.emscripten_stack_get_base();
    // The variable of `sbrk` is not exported. While the heap is empty, it is the static word that points to the heap's start.
    const words = new Uint32Array(this.c.memory.buffer, 0, this.stackEnd / 4);
    const index = words.indexOf(this.stackBase);
    if (index < 0 || index !== words.lastIndexOf(this.stackBase))
      throw new Error('The memory of the Lua library is not laid out as expected.');
    this.heapEndAddress = index * 4;
    this.c.__wasm_call_ctors();
    this.scratch = this.c.malloc(4);
  }

  /** Returns a C function pointer. */
  addFunction(run: (state: number) => number): number {
    const f = (state: number): number => {
      this.checkTime();
      return run(state);
    };
    const { exports } = new (webAssembly().Instance)(this.binaries.adapter, { e: { f } });
    return this.c.__indirect_function_table.grow(1, (exports as { f: WasmFunction }).f);
  }

  saveMemory(): () => void {
    const { stackEnd, stackBase, heapEnd } = this;
    const staticData = Buffer.from(this.memory.subarray(0, stackEnd));
    const heap = Buffer.from(this.memory.subarray(stackBase, heapEnd));
    return () => {
      // Lua never reads freed memory. It is wiped so that a bug in Lua cannot show a script the values of another user.
      this.memory.fill(0, heapEnd, this.heapEnd);
      this.wipeStack();
      this.memory.set(staticData, 0);
      this.memory.set(heap, stackBase);
    };
  }

  private get heapEnd(): number {
    return this.memory.readUInt32LE(this.heapEndAddress);
  }

  private wipeStack(): void {
    for (let end = this.stackBase; end > this.stackEnd; end -= unusedStack.length) {
      if (unusedStack.compare(this.memory, end - unusedStack.length, end) === 0) return;
      this.memory.fill(0, end - unusedStack.length, end);
    }
  }

  /** Every import that is not listed here would reach files, the environment, the time or the process, and ends the script instead. */
  private imports(): WasmImports {
    const provided: Record<string, WasmFunction> = {
      [refillImport]: () => {
        this.checkTime();
        return scriptClockIntervalSteps;
      },
      emscripten_memcpy_js: (target, source, length) => {
        this.checkTime();
        this.memory.copyWithin(target, source, source + length);
      },
      // The C library asks for the environment as it starts, and does without one after an error.
      environ_sizes_get: () => 1,
      emscripten_resize_heap: (bytes) => this.grow(bytes >>> 0),
      invoke_vii: (pointer, first, second) => this.callCatchingLongjmp(pointer, first, second),
      _emscripten_throw_longjmp: () => {
        throw longjmp;
      },
    };
    const imports: WasmImports = {};
    for (const { module, name } of webAssembly().Module.imports(this.binaries.lua)) {
      (imports[module] ??= {})[name] =
        provided[name] ??
        (() => {
          throw new Abort(`the interpreter failed (it called ${name})`);
        });
    }
    return imports;
  }

  private grow(neededBytes: number): number {
    if (neededBytes > scriptMemoryBytesMax) throw outOfMemory();
    // Pages take no memory of the machine until they are written, so one step to the limit costs no more than several.
    this.c.memory.grow((scriptMemoryBytesMax - this.memory.length) / pageBytes);
    this.memory = Buffer.from(this.c.memory.buffer);
    this.hasGrown = true;
    return 1;
  }

  private callCatchingLongjmp(pointer: number, first: number, second: number): void {
    const stackPointer = this.c.stackSave();
    try {
      this.c.__indirect_function_table.get(pointer)(first, second);
    } catch (thrown) {
      if (thrown !== longjmp) throw thrown;
      this.c.stackRestore(stackPointer);
      this.c.setThrew(1, 0);
    }
  }
}

export function outOfMemory(): Abort {
  return new Abort(`it needed more than ${scriptMemoryBytesMax / 1024 / 1024} MiB of memory`);
}
