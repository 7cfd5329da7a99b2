/** The part of Lua's C API that is used: https://www.lua.org/manual/5.1/manual.html#3. Pointers are offsets into the memory. */
export interface CApi {
  luaL_newstate(): number;
  luaL_openlibs(state: number): void;
  luaL_loadbuffer(state: number, source: number, length: number, name: number): number;
  luaL_argerror(state: number, argument: number, message: number): never;
  luaL_checklstring(state: number, argument: number, length: number): number;
  luaL_checknumber(state: number, argument: number): number;
  luaL_checkinteger(state: number, argument: number): number;
  luaL_optinteger(state: number, argument: number, fallback: number): number;
  luaL_where(state: number, level: number): void;
  lua_call(state: number, arguments_: number, results: number): void;
  lua_pcall(state: number, arguments_: number, results: number, handler: number): number;
  lua_error(state: number): never;
  lua_gc(state: number, what: number, data: number): number;
  lua_checkstack(state: number, slots: number): number;
  lua_gettop(state: number): number;
  lua_settop(state: number, index: number): void;
  lua_replace(state: number, index: number): void;
  lua_tocfunction(state: number, index: number): number;
  lua_type(state: number, index: number): number;
  lua_isnumber(state: number, index: number): number;
  lua_toboolean(state: number, index: number): number;
  lua_tonumber(state: number, index: number): number;
  lua_tolstring(state: number, index: number, length: number): number;
  lua_pushnil(state: number): void;
  lua_pushboolean(state: number, value: number): void;
  lua_pushnumber(state: number, value: number): void;
  lua_pushlstring(state: number, bytes: number, length: number): void;
  lua_pushlightuserdata(state: number, pointer: number): void;
  lua_pushcclosure(state: number, pointer: number, upvalues: number): void;
  lua_pushvalue(state: number, index: number): void;
  lua_concat(state: number, count: number): void;
  lua_createtable(state: number, elements: number, fields: number): void;
  lua_next(state: number, table: number): number;
  lua_rawget(state: number, table: number): void;
  lua_rawgeti(state: number, table: number, key: number): void;
  lua_rawset(state: number, table: number): void;
  lua_rawseti(state: number, table: number, key: number): void;
}

export const registryIndex = -10_000;
export const globalsIndex = -10_002;
export const collectAllGarbage = 2;

/** The names are indexed by the numbers that `lua_type` returns. Scripts see only one light userdata, `cjson.null`. */
export const typeNames = [
  'nil',
  'boolean',
  'lightuserdata',
  'number',
  'string',
  'table',
  'function',
  'userdata',
  'thread',
] as const;

export type TypeName = (typeof typeNames)[number];
