import type { SeededRandom } from '@kv/testing';

/**
 * The forms of the commands. A small letter stands for a random word: k and o for keys, m a member, i an index, n a count, s a score, b a
 * bound of scores, x a bound of members, f a float and p a pattern. Words in brackets may be missing or repeated, and bars part choices.
 */
const forms = {
  string: [
    'APPEND k m',
    'GETRANGE k i i',
    'SETRANGE k n m',
    'EXPIRETIME|PEXPIRETIME|TOUCH|GET k',
    'RENAME|RENAMENX k o',
    'MSET|MSETNX k m [o_m]',
  ],
  hash: [
    'HSET|HMSET k m i [m_f]',
    'HSETNX k m m',
    'HGET|HEXISTS|HSTRLEN k m',
    'HMGET|HDEL k m [m]',
    'HLEN|HKEYS|HVALS|HGETALL k',
    'HINCRBY k m i',
    'HSCAN k 0|0|0|no [MATCH_p|COUNT_n|TYPE_hash]',
    'HRANDFIELD k 0|100|no [WITHVALUES|no]',
  ],
  set: [
    'SADD k m m [m]',
    'SADD|SREM|SMISMEMBER k m [m]',
    'SISMEMBER k m',
    'SCARD|SMEMBERS k',
    'SSCAN k 0 COUNT 100 [MATCH_p|no]',
    'SPOP|SRANDMEMBER k 0|100|no [no]',
    'SMOVE k o m',
    'SUNION|SINTER|SDIFF k [o]',
    'SUNIONSTORE|SINTERSTORE|SDIFFSTORE k o [o]',
    'SINTERCARD 2|2|n k o [LIMIT_n|no]',
  ],
  list: [
    'LPUSH|RPUSH k m m [m]',
    'LPUSH|RPUSH|LPUSHX|RPUSHX k m [m]',
    'LPOP|RPOP k [n]',
    'LLEN k',
    'LINDEX k i',
    'LRANGE|LRANGE|LTRIM k i i',
    'LSET|LREM k i m',
    'LINSERT k BEFORE|after|no m m',
    'LPOS k m [RANK_i|COUNT_n|MAXLEN_n|no]',
    'LMOVE k o LEFT|right|RIGHT|no left|RIGHT',
    'RPOPLPUSH k o',
    'LMPOP 2|2|n k o LEFT|right|no [COUNT_n]',
  ],
  zset: [
    'ZADD k s m s m [s_m]',
    'ZADD k [NX|XX|gt|LT|CH|INCR] s m [s_m]',
    'ZINCRBY k s m',
    'ZREM|ZMSCORE k m [m]',
    'ZSCORE|ZRANK|ZREVRANK k m',
    'ZCARD k',
    'ZCOUNT|ZREMRANGEBYSCORE k b b',
    'ZREMRANGEBYRANK k i i',
    'ZRANGE|ZREVRANGE k i i [WITHSCORES|REV|LIMIT_i_i]',
    'ZRANGE k b b BYSCORE [WITHSCORES|REV|LIMIT_i_i|BYLEX]',
    'ZRANGEBYSCORE|ZREVRANGEBYSCORE k b b [WITHSCORES|LIMIT_i_i|REV]',
    'ZRANGESTORE k o i i [REV|BYSCORE|WITHSCORES]',
    'ZPOPMIN|ZPOPMAX k [n]',
    'ZMPOP 2|2|n k o MIN|max|no [COUNT_n]',
    'ZSCAN k 0 [MATCH_p]',
    'ZRANDMEMBER k 0|100|no [WITHSCORES|no]',
    'ZUNION|ZINTER|ZDIFF 2|2|2|n k o [WITHSCORES|WEIGHTS_s_s|AGGREGATE_min|AGGREGATE_MAX|AGGREGATE_no]',
    'ZUNIONSTORE|ZINTERSTORE|ZDIFFSTORE k 2|2|2|n o o [WEIGHTS_s_s|AGGREGATE_SUM|WITHSCORES]',
    'ZINTERCARD 2|2|n k o [LIMIT_n|WITHSCORES]',
    // The order of members is defined only where all scores are equal.
    'ZADD lex 0 m 0 m',
    'ZLEXCOUNT|ZREMRANGEBYLEX lex x x',
    'ZRANGEBYLEX|ZREVRANGEBYLEX lex x x [LIMIT_i_i|WITHSCORES]',
    'ZRANGE lex x x BYLEX [REV|LIMIT_i_i]',
  ],
};

// Redis adds floats in the `long double` of its processor, and the gateway in that of x86-64.
if (process.arch === 'x64') {
  forms.string.push('INCRBYFLOAT k f');
  forms.hash.push('HINCRBYFLOAT k m f');
}

const samples: Record<string, readonly string[]> = {
  m: ['a', 'b', 'c', 'ab', '', '7', '\0\xff'],
  i: ['0', '0', '1', '2', '3', '-1', '-1', '-2', '-4', '100', '-100', '9223372036854775807', 'no'],
  n: ['0', '1', '1', '2', '3', '100', '-1', 'no'],
  s: [
    '0',
    '1',
    '1',
    '2',
    '-3',
    '1.5',
    '0.1',
    '1e-7',
    '1798358325704',
    '3e21',
    'inf',
    '-inf',
    '.5',
    'nan',
    '1e999',
  ],
  b: ['-inf', '-INF', '+inf', '+inf', '0', '1', '(1', '2', '(2', '1.5', '(-inf', '', 'no'],
  x: ['-', '+', '-', '+', '[a', '(a', '[b', '(c', '[', 'a'],
  f: ['0.1', '0.2', '1000.1', '-2.5', '3e3', '1e-20', '5.', '1e30', 'inf', ' 1', 'no'],
  p: ['*', 'a*', '?', '[b-c]'],
};

/** Returns a command on a collection, a part of a string or several keys. Most find a key of their own type, and some one of another. */
export function collectionCommand(random: SeededRandom): string[] {
  const type = random.pick(['string', 'hash', 'set', 'list', 'zset', 'zset'] as const);
  const key = (): string => {
    if (type === 'string') return random.pick(['a', 'b', 'a', 'b', 'hash1']);
    return random.below(12) > 0
      ? type + random.pick(['1', '2'])
      : random.pick(['a', 'absent', 'set1', 'zset1', 'list1']);
  };
  const expand = (part: string): string[] => {
    if (part.startsWith('['))
      return Array.from({ length: random.pick([0, 0, 1, 1, 2]) }, () => expand(part.slice(1, -1))).flat();
    const words = random.pick(part.split('|')).split('_');
    return words.map((word) => (word === 'k' || word === 'o' ? key() : random.pick(samples[word] ?? [word])));
  };
  if (random.below(40) === 0) return ['DEL', key()];
  return random.pick(forms[type]).split(' ').flatMap(expand);
}
