library: go-zero-redis
modules: [github.com/zeromicro/go-zero]
packages: [github.com/zeromicro/go-zero/core/stores/redis]
broker: redis
types:
  Redis: {class: producer}
functions:
  Redis.Publish: {kind: publish, confirm: sync, transient: true, topic: 0, payload: 1}
  Redis.PublishCtx: {kind: publish, confirm: sync, transient: true, topic: 1, payload: 2}
  Redis.Lpush: {kind: publish, confirm: sync, topic: 0, payload: 1}
  Redis.LpushCtx: {kind: publish, confirm: sync, topic: 1, payload: 2}
  Redis.Rpush: {kind: publish, confirm: sync, topic: 0, payload: 1}
  Redis.RpushCtx: {kind: publish, confirm: sync, topic: 1, payload: 2}
  # A pop takes the element off: a crash after it loses it.
  Redis.Lpop: {kind: receive, ack: auto, on-error: drop}
  Redis.LpopCtx: {kind: receive, ack: auto, on-error: drop}
  Redis.LpopCount: {kind: receive, ack: auto, on-error: drop}
  Redis.LpopCountCtx: {kind: receive, ack: auto, on-error: drop}
  Redis.Rpop: {kind: receive, ack: auto, on-error: drop}
  Redis.RpopCtx: {kind: receive, ack: auto, on-error: drop}
  Redis.RpopCount: {kind: receive, ack: auto, on-error: drop}
  Redis.RpopCountCtx: {kind: receive, ack: auto, on-error: drop}
  Redis.Blpop: {kind: receive, ack: auto, on-error: drop}
  Redis.BlpopCtx: {kind: receive, ack: auto, on-error: drop}
  Redis.BlpopEx: {kind: receive, ack: auto, on-error: drop}
  Redis.BlpopExCtx: {kind: receive, ack: auto, on-error: drop}
  Redis.BlpopWithTimeout: {kind: receive, ack: auto, on-error: drop}
  Redis.BlpopWithTimeoutCtx: {kind: receive, ack: auto, on-error: drop}
  Redis.Hset: {kind: write, handle: none, op: upsert, autocommit: true}
  Redis.HsetCtx: {kind: write, handle: none, op: upsert, autocommit: true}
  Redis.Hmset: {kind: write, handle: none, op: upsert, autocommit: true}
  Redis.HmsetCtx: {kind: write, handle: none, op: upsert, autocommit: true}
  Redis.Hsetnx: {kind: write, handle: none, op: upsert, autocommit: true}
  Redis.HsetnxCtx: {kind: write, handle: none, op: upsert, autocommit: true}
  Redis.Hincrby: {kind: write, handle: none, op: update, autocommit: true}
  Redis.HincrbyCtx: {kind: write, handle: none, op: update, autocommit: true}
  Redis.HincrbyFloat: {kind: write, handle: none, op: update, autocommit: true}
  Redis.HincrbyFloatCtx: {kind: write, handle: none, op: update, autocommit: true}
  Redis.Setnx: {kind: dedupe, key: 0}
  Redis.SetnxCtx: {kind: dedupe, key: 1}
  Redis.SetnxEx: {kind: dedupe, key: 0}
  Redis.SetnxExCtx: {kind: dedupe, key: 1}
  # Caches and counters: state of the application only where it says so.
  Redis.Get: {kind: recall, key: 0}
  Redis.GetCtx: {kind: recall, key: 1}
  Redis.Set: {kind: remember, key: 0}
  Redis.SetCtx: {kind: remember, key: 1}
  Redis.Setex: {kind: remember, key: 0}
  Redis.SetexCtx: {kind: remember, key: 1}
  Redis.GetSet: {kind: ignore}
  Redis.GetSetCtx: {kind: ignore}
  Redis.Del: {kind: forget, key: 0}
  Redis.DelCtx: {kind: forget, key: 1}
  Redis.Incr: {kind: ignore}
  Redis.IncrCtx: {kind: ignore}
  Redis.Incrby: {kind: ignore}
  Redis.IncrbyCtx: {kind: ignore}
  Redis.Expire: {kind: ignore, expires: 0}
  Redis.ExpireCtx: {kind: ignore, expires: 1}
  Redis.Expireat: {kind: ignore, expires: 0}
  Redis.ExpireatCtx: {kind: ignore, expires: 1}
  Redis.Exists: {kind: recall, key: 0}
  Redis.ExistsCtx: {kind: recall, key: 1}
  Redis.Hget: {kind: recall, key: 0}
  Redis.HgetCtx: {kind: recall, key: 1}
  Redis.Hgetall: {kind: ignore}
  Redis.HgetallCtx: {kind: ignore}
  Redis.Hdel: {kind: forget, key: 0}
  Redis.HdelCtx: {kind: forget, key: 1}
  Redis.Sadd: {kind: remember, key: 0}
  Redis.SaddCtx: {kind: remember, key: 1}
  Redis.Srem: {kind: forget, key: 0}
  Redis.SremCtx: {kind: forget, key: 1}
  Redis.Zadd: {kind: ignore}
  Redis.ZaddCtx: {kind: ignore}
  Redis.Zrem: {kind: ignore}
  Redis.ZremCtx: {kind: ignore}
  Redis.Eval: {kind: script, key: 1}
  Redis.EvalCtx: {kind: script, key: 2}
  Redis.XReadGroup: {kind: receive, ack: explicit, on-error: redeliver}
  Redis.XReadGroupCtx: {kind: receive, ack: explicit, on-error: redeliver}
  Redis.XAck: {kind: ack}
  Redis.XAckCtx: {kind: ack}
modes:
  XReadGroup:
    - {when: ["#5=true"], ack: auto, on-error: drop, early: true}
  XReadGroupCtx:
    - {when: ["#6=true"], ack: auto, on-error: drop, early: true}
  # A pop removes the message.
  Lpop LpopCtx LpopCount LpopCountCtx Rpop RpopCtx RpopCount RpopCountCtx Blpop BlpopCtx BlpopEx BlpopExCtx BlpopWithTimeout BlpopWithTimeoutCtx:
    - {early: true}
