/** TypeScript declares WebAssembly only together with a browser's globals. This is the part that the interpreter uses. */
interface WebAssemblyApi {
  compile(binary: Uint8Array): Promise<WasmModule>;
  readonly Module: { imports(module: WasmModule): { module: string; name: string }[] };
  readonly Instance: new (module: WasmModule, imports: WasmImports) => { readonly exports: unknown };
}

export interface WasmModule {
  readonly [Symbol.toStringTag]: 'WebAssembly.Module';
}

export type WasmFunction = (...parameters: number[]) => unknown;
export type WasmImports = Record<string, Record<string, WasmFunction>>;

export interface WasmMemory {
  readonly buffer: ArrayBuffer;
  grow(pages: number): number;
}

export interface WasmTable {
  get(index: number): WasmFunction;
  /** Returns the index of the first new entry. */
  grow(entries: number, value: WasmFunction): number;
}

export const pageBytes = 65_536;

/** Looks the API up lazily, because Node has no WebAssembly under `--jitless`, and the gateway must still work there without scripts. */
export function webAssembly(): WebAssemblyApi {
  return (globalThis as unknown as { WebAssembly: WebAssemblyApi }).WebAssembly;
}
