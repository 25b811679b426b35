# Redis commands by what they do. They describe the clients that take a command as a value,
# Lua scripts, and the writes to a Redis that is the store of record. Names omit the dot, as methods do.

# How a command changes a record. DEL is absent: it mostly releases a lock.
upsert: [SET, MSET, HSET, HMSET, SADD, ZADD, LSET, GEOADD, SETBIT, PFADD, JSONSET, JSONMERGE, ZADDARGS, SETEX, PSETEX,
  SETXX, SETARGS, GETSET, SETNX, HSETNX, MSETNX, ZADDNX, ZADDXX, ZADDGT, ZADDLT, JSONSETMODE, JSONMSET, HSETEX, SETRANGE]
# These build on the old value, whether they add, multiply, append or toggle.
increment: [INCR, INCRBY, INCRBYFLOAT, DECR, DECRBY, HINCRBY, HINCRBYFLOAT, ZINCRBY, ZADDARGSINCR, ZINCR, ZINCRXX, APPEND,
  LINSERT, LINSERTBEFORE, LINSERTAFTER, JSONNUMINCRBY, JSONNUMMULTBY, JSONARRAPPEND, JSONARRINSERT, JSONSTRAPPEND, JSONTOGGLE,
  TSINCRBY, TSDECRBY, CMSINCRBY, TOPKINCRBY, TSINCRBYWITHARGS, TSDECRBYWITHARGS, TOPKADD, TDIGESTADD, CFADD, JSONARRPOP]
delete: [HDEL, SREM, ZREM]
# What a second run of these changes depends on the stored data.
opaque: [SPOP, SPOPN, ZPOPMIN, ZPOPMAX, ZUNIONSTORE, ZINTERSTORE, BITOPXOR, BITOPNOT, CMSMERGE, TDIGESTMERGE, TSADD]

# What follows the key: its value, fields with their values, members of a set, or its value and further keys.
value: [GET, GETEX, SET, SETEX, SETXX, SETARGS, GETSET, SETNX]
fields: [HGET, HEXISTS, HSET, HMSET, HSETNX, HSETEX, JSONSET, JSONSETMODE, JSONMERGE]
members: [SADD, SISMEMBER, SMISMEMBER, ZADD, ZADDNX, ZADDARGS, ZADDGT, ZADDLT, ZSCORE, ZRANK, PFADD, GETBIT, SETBIT, BFADD, BFEXISTS]
keys: [MSET, MSETNX]

# The kind of a call that sends a command.
publish: [LPUSH, RPUSH, LPUSHX, RPUSHX, XADD]
receive: [XREADGROUP, XCLAIM, XAUTOCLAIM, LMOVE, BLMOVE, RPOPLPUSH, BRPOPLPUSH] # Redis keeps the message until its ack
ack: [XACK, XACKDEL, LREM]
dedupe: [SETNX, HSETNX]
recall: [GET, MGET, GETEX, EXISTS, HGET, HMGET, HGETALL, HEXISTS, SISMEMBER, SMEMBERS, ZSCORE, ZRANK, SMISMEMBER, GETBIT, BFEXISTS]
remember: [SET, SETEX, PSETEX, HSET, HMSET, SADD, ZADD, SETBIT, BFADD]
forget: [DEL, UNLINK, HDEL, SREM, ZREM]
script: [EVAL, EVALSHA, FCALL]

# The commands that return what a key holds, although the rules take them for no lookup.
contents: [TTL, HGETALL, HMGET, SMEMBERS, LLEN, LRANGE, LINDEX, GETDEL, GETSET, JSONGET]

# The commands and options that let a key expire.
expiry: [EXPIRE, PEXPIRE, EXPIREAT, PEXPIREAT, EXPIRENX, HEXPIRE, SETEX, PSETEX, EX, PX, EXAT, PXAT, EXSECONDS, PXMILLISECONDS]

# The commands with options that change their meaning.
options: [XREADGROUP, SET, GETEX, HSETEX, HGETEX, ZADD, BITFIELD, JSONSET, JSONSETMODE]

# The commands with which a sorted set serves as a queue.
pop: [ZPOPMIN, ZPOPMAX, ZMPOP, BZPOPMIN, BZPOPMAX, BZMPOP]
scores: [ZRANGEBYSCORE, ZRANGEBYSCOREWITHSCORES, ZRANGEBYSCOREWITHSCORESANDLIMIT, ZRANGEARGS, ZRANGEARGSWITHSCORES,
  ZRANGEWITHSCORES]
