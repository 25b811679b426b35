library: go-redis-v7
modules: [github.com/go-redis/redis/v7, github.com/go-redis/redis]
packages: [github.com/go-redis/redis/v7, github.com/go-redis/redis]
broker: redis
types:
  Client: {class: producer}
  ClusterClient: {class: producer}
  Ring: {class: producer}
  Conn: {class: producer}
  Tx: {class: producer}
  Pipeline: {class: producer}
  Pipeliner: {class: producer}
  Cmdable: {class: producer}
  UniversalClient: {class: producer}
  Message: {class: message}
  XMessage: {class: message}
  XStream: {class: message}
functions:
  # The methods are promoted from the unexported cmdable of each client; the
  # interfaces say them again.
  PubSub.Channel: {kind: receive, ack: auto, on-error: drop}
  PubSub.ReceiveMessage: {kind: receive, ack: auto, on-error: drop}
  PubSub.Receive: {kind: receive, ack: auto, on-error: drop}
  PubSub.ReceiveTimeout: {kind: receive, ack: auto, on-error: drop}
  # What subscribers miss while they are away is gone; lists and streams keep it.
  cmdable.Publish: {kind: publish, confirm: sync, transient: true, topic: 0, payload: 1}
  Cmdable.Publish: {kind: publish, confirm: sync, transient: true, topic: 0, payload: 1}
  cmdable.XAdd: {kind: publish, confirm: sync, payload: 0}
  Cmdable.XAdd: {kind: publish, confirm: sync, payload: 0}
  cmdable.LPush: {kind: publish, confirm: sync, topic: 0, payload: 1}
  Cmdable.LPush: {kind: publish, confirm: sync, topic: 0, payload: 1}
  cmdable.LPushX: {kind: publish, confirm: sync, topic: 0, payload: 1}
  Cmdable.LPushX: {kind: publish, confirm: sync, topic: 0, payload: 1}
  cmdable.RPush: {kind: publish, confirm: sync, topic: 0, payload: 1}
  Cmdable.RPush: {kind: publish, confirm: sync, topic: 0, payload: 1}
  cmdable.RPushX: {kind: publish, confirm: sync, topic: 0, payload: 1}
  Cmdable.RPushX: {kind: publish, confirm: sync, topic: 0, payload: 1}
  # An entry that nobody acks stays pending until someone claims it.
  cmdable.XReadGroup: {kind: receive, ack: explicit, on-error: redeliver}
  Cmdable.XReadGroup: {kind: receive, ack: explicit, on-error: redeliver}
  cmdable.XClaim: {kind: receive, ack: explicit, on-error: redeliver}
  Cmdable.XClaim: {kind: receive, ack: explicit, on-error: redeliver}
  cmdable.XRead: {kind: receive, ack: none, on-error: skip}
  Cmdable.XRead: {kind: receive, ack: none, on-error: skip}
  cmdable.XAck: {kind: ack}
  Cmdable.XAck: {kind: ack}
  cmdable.XDel: {kind: ack}
  Cmdable.XDel: {kind: ack}
  # A pop takes the element off: a crash after it loses it.
  cmdable.BLPop: {kind: receive, ack: auto, on-error: drop}
  Cmdable.BLPop: {kind: receive, ack: auto, on-error: drop}
  cmdable.BRPop: {kind: receive, ack: auto, on-error: drop}
  Cmdable.BRPop: {kind: receive, ack: auto, on-error: drop}
  cmdable.LPop: {kind: receive, ack: auto, on-error: drop}
  Cmdable.LPop: {kind: receive, ack: auto, on-error: drop}
  cmdable.RPop: {kind: receive, ack: auto, on-error: drop}
  Cmdable.RPop: {kind: receive, ack: auto, on-error: drop}
  # A move keeps it on a second list, from which LREM takes it.
  cmdable.BRPopLPush: {kind: receive, ack: explicit, on-error: redeliver}
  Cmdable.BRPopLPush: {kind: receive, ack: explicit, on-error: redeliver}
  cmdable.RPopLPush: {kind: receive, ack: explicit, on-error: redeliver}
  Cmdable.RPopLPush: {kind: receive, ack: explicit, on-error: redeliver}
  cmdable.LRem: {kind: ack}
  Cmdable.LRem: {kind: ack}
  cmdable.HSet: {kind: write, handle: none, op: upsert, autocommit: true}
  Cmdable.HSet: {kind: write, handle: none, op: upsert, autocommit: true}
  cmdable.HMSet: {kind: write, handle: none, op: upsert, autocommit: true}
  Cmdable.HMSet: {kind: write, handle: none, op: upsert, autocommit: true}
  cmdable.HSetNX: {kind: write, handle: none, op: upsert, autocommit: true}
  Cmdable.HSetNX: {kind: write, handle: none, op: upsert, autocommit: true}
  cmdable.HIncrBy: {kind: ignore}
  Cmdable.HIncrBy: {kind: ignore}
  cmdable.HIncrByFloat: {kind: ignore}
  Cmdable.HIncrByFloat: {kind: ignore}
  cmdable.SetNX: {kind: dedupe, key: 0}
  Cmdable.SetNX: {kind: dedupe, key: 0}
  # Caches, counters and sets: state of the application only where it says so. A key
  # that is looked up and set may be the record of what was handled.
  cmdable.Get: {kind: recall, key: 0}
  Cmdable.Get: {kind: recall, key: 0}
  cmdable.Set: {kind: remember, key: 0}
  Cmdable.Set: {kind: remember, key: 0}
  cmdable.SetXX: {kind: remember, key: 0}
  Cmdable.SetXX: {kind: remember, key: 0}
  cmdable.GetSet: {kind: ignore}
  Cmdable.GetSet: {kind: ignore}
  cmdable.MGet: {kind: recall, key: 0}
  Cmdable.MGet: {kind: recall, key: 0}
  cmdable.MSet: {kind: ignore}
  Cmdable.MSet: {kind: ignore}
  cmdable.MSetNX: {kind: ignore}
  Cmdable.MSetNX: {kind: ignore}
  cmdable.Append: {kind: ignore}
  Cmdable.Append: {kind: ignore}
  cmdable.Incr: {kind: ignore}
  Cmdable.Incr: {kind: ignore}
  cmdable.IncrBy: {kind: ignore}
  Cmdable.IncrBy: {kind: ignore}
  cmdable.IncrByFloat: {kind: ignore}
  Cmdable.IncrByFloat: {kind: ignore}
  cmdable.Decr: {kind: ignore}
  Cmdable.Decr: {kind: ignore}
  cmdable.DecrBy: {kind: ignore}
  Cmdable.DecrBy: {kind: ignore}
  cmdable.Del: {kind: forget, key: 0}
  Cmdable.Del: {kind: forget, key: 0}
  cmdable.Unlink: {kind: forget, key: 0}
  Cmdable.Unlink: {kind: forget, key: 0}
  cmdable.Exists: {kind: recall, key: 0}
  Cmdable.Exists: {kind: recall, key: 0}
  cmdable.Expire: {kind: ignore, expires: 0}
  Cmdable.Expire: {kind: ignore, expires: 0}
  cmdable.ExpireAt: {kind: ignore, expires: 0}
  Cmdable.ExpireAt: {kind: ignore, expires: 0}
  cmdable.PExpire: {kind: ignore, expires: 0}
  Cmdable.PExpire: {kind: ignore, expires: 0}
  cmdable.Persist: {kind: ignore}
  Cmdable.Persist: {kind: ignore}
  cmdable.TTL: {kind: ignore}
  Cmdable.TTL: {kind: ignore}
  cmdable.Touch: {kind: ignore}
  Cmdable.Touch: {kind: ignore}
  cmdable.Rename: {kind: ignore}
  Cmdable.Rename: {kind: ignore}
  cmdable.HGet: {kind: recall, key: 0}
  Cmdable.HGet: {kind: recall, key: 0}
  cmdable.HGetAll: {kind: ignore}
  Cmdable.HGetAll: {kind: ignore}
  cmdable.HMGet: {kind: ignore}
  Cmdable.HMGet: {kind: ignore}
  cmdable.HExists: {kind: recall, key: 0}
  Cmdable.HExists: {kind: recall, key: 0}
  cmdable.HDel: {kind: forget, key: 0}
  Cmdable.HDel: {kind: forget, key: 0}
  cmdable.SAdd: {kind: remember, key: 0}
  Cmdable.SAdd: {kind: remember, key: 0}
  cmdable.SRem: {kind: forget, key: 0}
  Cmdable.SRem: {kind: forget, key: 0}
  cmdable.SIsMember: {kind: recall, key: 0}
  Cmdable.SIsMember: {kind: recall, key: 0}
  cmdable.SMembers: {kind: ignore}
  Cmdable.SMembers: {kind: ignore}
  cmdable.ZAdd: {kind: ignore}
  Cmdable.ZAdd: {kind: ignore}
  cmdable.ZRem: {kind: ignore}
  Cmdable.ZRem: {kind: ignore}
  cmdable.ZIncrBy: {kind: ignore}
  Cmdable.ZIncrBy: {kind: ignore}
  cmdable.LLen: {kind: ignore}
  Cmdable.LLen: {kind: ignore}
  cmdable.LRange: {kind: ignore}
  Cmdable.LRange: {kind: ignore}
  cmdable.LTrim: {kind: ignore}
  Cmdable.LTrim: {kind: ignore}
  cmdable.LSet: {kind: ignore}
  Cmdable.LSet: {kind: ignore}
  cmdable.LIndex: {kind: ignore}
  Cmdable.LIndex: {kind: ignore}
  cmdable.LInsert: {kind: ignore}
  Cmdable.LInsert: {kind: ignore}
  Script.Run: {kind: script, key: 1}
  Script.Eval: {kind: script, key: 1}
  Script.EvalSha: {kind: script, key: 1}
  cmdable.Eval: {kind: script, key: 1}
  Cmdable.Eval: {kind: script, key: 1}
  cmdable.EvalSha: {kind: script, key: 1}
  Cmdable.EvalSha: {kind: script, key: 1}
  cmdable.XTrim: {kind: ignore}
  Cmdable.XTrim: {kind: ignore}
  cmdable.XLen: {kind: ignore}
  Cmdable.XLen: {kind: ignore}
  cmdable.XRange: {kind: ignore}
  Cmdable.XRange: {kind: ignore}
  cmdable.XPending: {kind: ignore}
  Cmdable.XPending: {kind: ignore}
  cmdable.XPendingExt: {kind: ignore}
  Cmdable.XPendingExt: {kind: ignore}
  cmdable.XGroupCreate: {kind: ignore}
  Cmdable.XGroupCreate: {kind: ignore}
  cmdable.XGroupCreateMkStream: {kind: ignore}
  Cmdable.XGroupCreateMkStream: {kind: ignore}
  cmdable.XInfoGroups: {kind: ignore, only: [github.com/go-redis/redis/v7]}
  Cmdable.XInfoGroups: {kind: ignore, only: [github.com/go-redis/redis/v7]}
modes:
  # These succeed without storing the message if the list is empty.
  LPushX RPushX:
    - {confirm: unknown}
  # Only the user's own code can move a failed message back.
  BRPopLPush RPopLPush:
    - {doubt: unresolved}
  # A pop removes the message.
  BLPop BRPop LPop RPop:
    - {early: true}
  XReadGroup:
    - {when: [NoAck=true], ack: auto, on-error: drop, early: true}
    # Only another ID, or a claim, returns an entry that was not acknowledged.
    - {when: ["Streams=>"], skips-pending: true}
