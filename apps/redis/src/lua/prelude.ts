/**
 * This Lua code runs once in each interpreter, before its memory is saved. It gets the functions that are written in TypeScript, builds the
 * globals that scripts see, and returns the error handler for scripts and `string.format`.
 */
export const prelude = `
local redis, cjson, bit, struct, cmsgpack, loadText, null = ...
local globals, getinfo, rawPcall = _G, debug.getinfo, pcall
local error, rawget, tostring, type = error, rawget, tostring, type

local isListed = {}
for name in ([[
  _G _VERSION assert collectgarbage error gcinfo getfenv getmetatable ipairs next pairs rawequal rawget rawset select
  setfenv setmetatable tonumber tostring type unpack xpcall coroutine math string table
]]):gmatch('%S+') do isListed[name] = true end
for name in pairs(globals) do
  if not isListed[name] then globals[name] = nil end
end

redis.LOG_DEBUG, redis.LOG_VERBOSE, redis.LOG_NOTICE, redis.LOG_WARNING = 0, 1, 2, 3
redis.REPL_NONE, redis.REPL_AOF, redis.REPL_SLAVE, redis.REPL_REPLICA, redis.REPL_ALL = 0, 1, 2, 2, 3
function redis.log() end
function redis.replicate_commands() return true end
cjson.null = null
globals.redis, globals.cjson, globals.bit, globals.loadstring = redis, cjson, bit, loadText

globals.struct, globals.cmsgpack = struct, cmsgpack

-- As in Redis, pcall gives the text of an error that redis.call raised as a table.
local function withErrorText(isOk, ...)
  if not isOk and type((...)) == 'table' and type(rawget((...), 'err')) == 'string' then
    return false, rawget((...), 'err')
  end
  return isOk, ...
end
function pcall(...) return withErrorText(rawPcall(...)) end

setmetatable(globals, {
  __index = function(_, name)
    error("Script attempted to access nonexistent global variable '" .. tostring(name) .. "'", 2)
  end,
  __newindex = function() error('Attempt to modify a readonly table', 2) end,
})

-- Returns the message and the place of an error. The place is the innermost line that is not of a library.
local function describeError(raised)
  local message = type(raised) ~= 'table' and 'ERR ' .. tostring(raised) or rawget(raised, 'err')
  if type(message) ~= 'string' then message = 'ERR unknown error' end
  for level = 2, 10 do
    local frame = getinfo(level, 'Sl')
    if frame and frame.currentline > 0 and frame.source ~= '=prelude' then
      return {message, frame.source .. ':' .. frame.currentline}
    end
  end
  return {message}
end

return describeError, string.format
`;
