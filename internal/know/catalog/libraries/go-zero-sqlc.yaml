# A cached connection calls the function it is given with its own connection, then drops cache keys.
library: go-zero
modules: [github.com/zeromicro/go-zero, github.com/tal-tech/go-zero]
packages: [github.com/zeromicro/go-zero/core/stores/sqlc, github.com/tal-tech/go-zero/core/stores/sqlc]
types:
  CachedConn: {class: either}
functions:
  NewConn: {kind: bind}
  NewConnWithCache: {kind: bind}
  NewNodeConn: {kind: bind}
  CachedConn.WithSession: {kind: bind, handle: 0}
  CachedConn.Transact: {kind: run-in-tx, func: 0, tx-param: 0}
  CachedConn.TransactCtx: {kind: run-in-tx, func: 1, tx-param: 1}
  CachedConn.Exec: {kind: bind, func: 0, tx-param: 0, result: none}
  CachedConn.ExecCtx: {kind: bind, func: 1, tx-param: 1, result: none}
  CachedConn.ExecNoCache: {kind: sql, sql: 0}
  CachedConn.ExecNoCacheCtx: {kind: sql, sql: 1}
  CachedConn.QueryRow: {kind: bind, func: 2, tx-param: 0, result: none}
  CachedConn.QueryRowCtx: {kind: bind, func: 3, tx-param: 1, result: none}
  CachedConn.QueryRowIndex: {kind: bind, func: 3, tx-param: 0, result: none}
  CachedConn.QueryRowIndexCtx: {kind: bind, func: 4, tx-param: 1, result: none}
  CachedConn.QueryRowNoCache: {kind: sql, sql: 1}
  CachedConn.QueryRowNoCacheCtx: {kind: sql, sql: 2}
  CachedConn.QueryRowPartialNoCache: {kind: sql, sql: 1}
  CachedConn.QueryRowPartialNoCacheCtx: {kind: sql, sql: 2}
  CachedConn.QueryRowsNoCache: {kind: sql, sql: 1}
  CachedConn.QueryRowsNoCacheCtx: {kind: sql, sql: 2}
  CachedConn.QueryRowsPartialNoCache: {kind: sql, sql: 1}
  CachedConn.QueryRowsPartialNoCacheCtx: {kind: sql, sql: 2}
  CachedConn.GetCache: {kind: ignore}
  CachedConn.GetCacheCtx: {kind: ignore}
  CachedConn.SetCache: {kind: ignore}
  CachedConn.SetCacheCtx: {kind: ignore}
  CachedConn.SetCacheWithExpire: {kind: ignore}
  CachedConn.SetCacheWithExpireCtx: {kind: ignore}
  CachedConn.DelCache: {kind: ignore}
  CachedConn.DelCacheCtx: {kind: ignore}
