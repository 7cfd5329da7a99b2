import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';

import { withMetering } from './metering.js';
import { type WasmModule, webAssembly } from './web-assembly.js';

export interface Binaries {
  readonly lua: WasmModule;
  readonly adapter: WasmModule;
}

/** The metered code calls this import to refill its counter. Its only other caller is `os.clock`, which scripts do not have. */
export const refillImport = '_emscripten_get_now_is_monotonic';

/**
 * Only the library's WebAssembly file is used. Its JavaScript would give Lua files, the environment and child processes, and cannot make an
 * instance synchronously.
 */
export async function compileBinaries(): Promise<Binaries> {
  const wasm = webAssembly();
  const binary = await readFile(createRequire(import.meta.url).resolve('wasmoon-lua5.1/dist/liblua5.1.wasm'));
  const imports = wasm.Module.imports(await wasm.compile(binary));
  const refillIndex = imports.findIndex(({ name }) => name === refillImport);
  if (refillIndex < 0) throw new Error(`The Lua library does not import ${refillImport}.`);
  return { lua: await wasm.compile(withMetering(binary, refillIndex)), adapter: await wasm.compile(adapter) };
}

/** A C function pointer can only point to a function of WebAssembly. This module imports `e.f` and exports it again as one. */
const adapter = Uint8Array.from(
  [
    [0x00, 0x61, 0x73, 0x6d, 1, 0, 0, 0], // The header.
    [1, 6, 1, 0x60, 1, 0x7f, 1, 0x7f], // One type: (i32) → i32.
    [2, 7, 1, 1, 0x65, 1, 0x66, 0, 0], // One import: e.f, of that type.
    [7, 5, 1, 1, 0x66, 0, 0], // One export: f.
  ].flat(),
);
