library: go-redis
modules: [github.com/redis/go-redis/v9, github.com/go-redis/redis/v8]
packages: [github.com/redis/go-redis/v9, github.com/go-redis/redis/v8]
broker: redis
types:
  Client: {class: producer}
  ClusterClient: {class: producer}
  Ring: {class: producer}
  Conn: {class: producer}
  Tx: {class: producer}
  Pipeline: {class: producer}
  Pipeliner: {class: producer}
  AutoPipeliner: {class: producer, only: [github.com/redis/go-redis/v9]}
  Cmdable: {class: producer}
  UniversalClient: {class: producer}
  Message: {class: message}
  XMessage: {class: message}
  XStream: {class: message}
functions:
  # The methods are promoted from the unexported cmdable of each client; the
  # interfaces say them again.
  Client.Subscribe: {kind: consumer, topic: 1}
  Client.PSubscribe: {kind: consumer, topic: 1}
  ClusterClient.Subscribe: {kind: consumer, topic: 1}
  ClusterClient.PSubscribe: {kind: consumer, topic: 1}
  UniversalClient.Subscribe: {kind: consumer, topic: 1}
  UniversalClient.PSubscribe: {kind: consumer, topic: 1}
  Client.SSubscribe: {kind: consumer, topic: 1, only: [github.com/redis/go-redis/v9]}
  ClusterClient.SSubscribe: {kind: consumer, topic: 1, only: [github.com/redis/go-redis/v9]}
  UniversalClient.SSubscribe: {kind: consumer, topic: 1, only: [github.com/redis/go-redis/v9]}
  PubSub.Channel: {kind: receive, ack: auto, on-error: drop}
  PubSub.ChannelSize: {kind: receive, ack: auto, on-error: drop}
  PubSub.ChannelWithSubscriptions: {kind: receive, ack: auto, on-error: drop}
  PubSub.ReceiveMessage: {kind: receive, ack: auto, on-error: drop}
  PubSub.Receive: {kind: receive, ack: auto, on-error: drop}
  PubSub.ReceiveTimeout: {kind: receive, ack: auto, on-error: drop}
  # What subscribers miss while they are away is gone; lists and streams keep it.
  cmdable.Publish: {kind: publish, confirm: sync, transient: true, topic: 1, payload: 2}
  Cmdable.Publish: {kind: publish, confirm: sync, transient: true, topic: 1, payload: 2}
  PubSubCmdable.Publish: {kind: publish, confirm: sync, transient: true, topic: 1, payload: 2, only: [github.com/redis/go-redis/v9]}
  cmdable.SPublish: {kind: publish, confirm: sync, transient: true, topic: 1, payload: 2, only: [github.com/redis/go-redis/v9]}
  Cmdable.SPublish: {kind: publish, confirm: sync, transient: true, topic: 1, payload: 2, only: [github.com/redis/go-redis/v9]}
  PubSubCmdable.SPublish: {kind: publish, confirm: sync, transient: true, topic: 1, payload: 2, only: [github.com/redis/go-redis/v9]}
  cmdable.XAdd: {kind: publish, confirm: sync, payload: 1}
  Cmdable.XAdd: {kind: publish, confirm: sync, payload: 1}
  StreamCmdable.XAdd: {kind: publish, confirm: sync, payload: 1, only: [github.com/redis/go-redis/v9]}
  cmdable.LPush: {kind: publish, confirm: sync, topic: 1, payload: 2}
  Cmdable.LPush: {kind: publish, confirm: sync, topic: 1, payload: 2}
  ListCmdable.LPush: {kind: publish, confirm: sync, topic: 1, payload: 2, only: [github.com/redis/go-redis/v9]}
  cmdable.LPushX: {kind: publish, confirm: sync, topic: 1, payload: 2}
  Cmdable.LPushX: {kind: publish, confirm: sync, topic: 1, payload: 2}
  ListCmdable.LPushX: {kind: publish, confirm: sync, topic: 1, payload: 2, only: [github.com/redis/go-redis/v9]}
  cmdable.RPush: {kind: publish, confirm: sync, topic: 1, payload: 2}
  Cmdable.RPush: {kind: publish, confirm: sync, topic: 1, payload: 2}
  ListCmdable.RPush: {kind: publish, confirm: sync, topic: 1, payload: 2, only: [github.com/redis/go-redis/v9]}
  cmdable.RPushX: {kind: publish, confirm: sync, topic: 1, payload: 2}
  Cmdable.RPushX: {kind: publish, confirm: sync, topic: 1, payload: 2}
  ListCmdable.RPushX: {kind: publish, confirm: sync, topic: 1, payload: 2, only: [github.com/redis/go-redis/v9]}
  # An entry that nobody acks stays pending until someone claims it.
  cmdable.XReadGroup: {kind: receive, ack: explicit, on-error: redeliver}
  Cmdable.XReadGroup: {kind: receive, ack: explicit, on-error: redeliver}
  StreamCmdable.XReadGroup: {kind: receive, ack: explicit, on-error: redeliver, only: [github.com/redis/go-redis/v9]}
  cmdable.XClaim: {kind: receive, ack: explicit, on-error: redeliver}
  Cmdable.XClaim: {kind: receive, ack: explicit, on-error: redeliver}
  StreamCmdable.XClaim: {kind: receive, ack: explicit, on-error: redeliver, only: [github.com/redis/go-redis/v9]}
  cmdable.XAutoClaim: {kind: receive, ack: explicit, on-error: redeliver}
  cmdable.XAutoClaimWithDeleted: {kind: receive, ack: explicit, on-error: redeliver, only: [github.com/redis/go-redis/v9]}
  Cmdable.XAutoClaim: {kind: receive, ack: explicit, on-error: redeliver}
  Cmdable.XAutoClaimWithDeleted: {kind: receive, ack: explicit, on-error: redeliver, only: [github.com/redis/go-redis/v9]}
  StreamCmdable.XAutoClaim: {kind: receive, ack: explicit, on-error: redeliver, only: [github.com/redis/go-redis/v9]}
  StreamCmdable.XAutoClaimWithDeleted: {kind: receive, ack: explicit, on-error: redeliver, only: [github.com/redis/go-redis/v9]}
  cmdable.XRead: {kind: receive, ack: none, on-error: skip}
  cmdable.XReadStreams: {kind: receive, ack: none, on-error: skip}
  Cmdable.XRead: {kind: receive, ack: none, on-error: skip}
  Cmdable.XReadStreams: {kind: receive, ack: none, on-error: skip}
  StreamCmdable.XRead: {kind: receive, ack: none, on-error: skip, only: [github.com/redis/go-redis/v9]}
  StreamCmdable.XReadStreams: {kind: receive, ack: none, on-error: skip, only: [github.com/redis/go-redis/v9]}
  cmdable.XAck: {kind: ack}
  Cmdable.XAck: {kind: ack}
  StreamCmdable.XAck: {kind: ack, only: [github.com/redis/go-redis/v9]}
  # A pending entry that was deleted is read again without its fields.
  cmdable.XDel: {kind: ack}
  Cmdable.XDel: {kind: ack}
  StreamCmdable.XDel: {kind: ack, only: [github.com/redis/go-redis/v9]}
  cmdable.XDelEx: {kind: ack, only: [github.com/redis/go-redis/v9]}
  Cmdable.XDelEx: {kind: ack, only: [github.com/redis/go-redis/v9]}
  StreamCmdable.XDelEx: {kind: ack, only: [github.com/redis/go-redis/v9]}
  cmdable.XAckDel: {kind: ack, only: [github.com/redis/go-redis/v9]}
  Cmdable.XAckDel: {kind: ack, only: [github.com/redis/go-redis/v9]}
  StreamCmdable.XAckDel: {kind: ack, only: [github.com/redis/go-redis/v9]}
  cmdable.XNack: {kind: requeue, only: [github.com/redis/go-redis/v9]}
  Cmdable.XNack: {kind: requeue, only: [github.com/redis/go-redis/v9]}
  StreamCmdable.XNack: {kind: requeue, only: [github.com/redis/go-redis/v9]}
  # A pop takes the element off: a crash after it loses it.
  cmdable.BLPop: {kind: receive, ack: auto, on-error: drop}
  Cmdable.BLPop: {kind: receive, ack: auto, on-error: drop}
  ListCmdable.BLPop: {kind: receive, ack: auto, on-error: drop, only: [github.com/redis/go-redis/v9]}
  cmdable.BRPop: {kind: receive, ack: auto, on-error: drop}
  Cmdable.BRPop: {kind: receive, ack: auto, on-error: drop}
  ListCmdable.BRPop: {kind: receive, ack: auto, on-error: drop, only: [github.com/redis/go-redis/v9]}
  cmdable.LPop: {kind: receive, ack: auto, on-error: drop}
  Cmdable.LPop: {kind: receive, ack: auto, on-error: drop}
  ListCmdable.LPop: {kind: receive, ack: auto, on-error: drop, only: [github.com/redis/go-redis/v9]}
  cmdable.RPop: {kind: receive, ack: auto, on-error: drop}
  cmdable.LPopCount: {kind: receive, ack: auto, on-error: drop}
  cmdable.RPopCount: {kind: receive, ack: auto, on-error: drop}
  Cmdable.RPop: {kind: receive, ack: auto, on-error: drop}
  Cmdable.LPopCount: {kind: receive, ack: auto, on-error: drop}
  Cmdable.RPopCount: {kind: receive, ack: auto, on-error: drop}
  ListCmdable.RPop: {kind: receive, ack: auto, on-error: drop, only: [github.com/redis/go-redis/v9]}
  ListCmdable.LPopCount: {kind: receive, ack: auto, on-error: drop, only: [github.com/redis/go-redis/v9]}
  ListCmdable.RPopCount: {kind: receive, ack: auto, on-error: drop, only: [github.com/redis/go-redis/v9]}
  cmdable.BLMPop: {kind: receive, ack: auto, on-error: drop, only: [github.com/redis/go-redis/v9]}
  Cmdable.BLMPop: {kind: receive, ack: auto, on-error: drop, only: [github.com/redis/go-redis/v9]}
  ListCmdable.BLMPop: {kind: receive, ack: auto, on-error: drop, only: [github.com/redis/go-redis/v9]}
  cmdable.LMPop: {kind: receive, ack: auto, on-error: drop, only: [github.com/redis/go-redis/v9]}
  Cmdable.LMPop: {kind: receive, ack: auto, on-error: drop, only: [github.com/redis/go-redis/v9]}
  ListCmdable.LMPop: {kind: receive, ack: auto, on-error: drop, only: [github.com/redis/go-redis/v9]}
  # A move keeps it on a second list, from which LREM takes it.
  cmdable.BLMove: {kind: receive, ack: explicit, on-error: redeliver}
  Cmdable.BLMove: {kind: receive, ack: explicit, on-error: redeliver}
  ListCmdable.BLMove: {kind: receive, ack: explicit, on-error: redeliver, only: [github.com/redis/go-redis/v9]}
  cmdable.LMove: {kind: receive, ack: explicit, on-error: redeliver}
  Cmdable.LMove: {kind: receive, ack: explicit, on-error: redeliver}
  ListCmdable.LMove: {kind: receive, ack: explicit, on-error: redeliver, only: [github.com/redis/go-redis/v9]}
  cmdable.LMoveM: {kind: receive, ack: explicit, on-error: redeliver, only: [github.com/redis/go-redis/v9]}
  Cmdable.LMoveM: {kind: receive, ack: explicit, on-error: redeliver, only: [github.com/redis/go-redis/v9]}
  ListCmdable.LMoveM: {kind: receive, ack: explicit, on-error: redeliver, only: [github.com/redis/go-redis/v9]}
  cmdable.BLMoveM: {kind: receive, ack: explicit, on-error: redeliver, only: [github.com/redis/go-redis/v9]}
  Cmdable.BLMoveM: {kind: receive, ack: explicit, on-error: redeliver, only: [github.com/redis/go-redis/v9]}
  ListCmdable.BLMoveM: {kind: receive, ack: explicit, on-error: redeliver, only: [github.com/redis/go-redis/v9]}
  cmdable.BRPopLPush: {kind: receive, ack: explicit, on-error: redeliver}
  Cmdable.BRPopLPush: {kind: receive, ack: explicit, on-error: redeliver}
  ListCmdable.BRPopLPush: {kind: receive, ack: explicit, on-error: redeliver, only: [github.com/redis/go-redis/v9]}
  cmdable.RPopLPush: {kind: receive, ack: explicit, on-error: redeliver}
  Cmdable.RPopLPush: {kind: receive, ack: explicit, on-error: redeliver}
  ListCmdable.RPopLPush: {kind: receive, ack: explicit, on-error: redeliver, only: [github.com/redis/go-redis/v9]}
  cmdable.LRem: {kind: ack}
  Cmdable.LRem: {kind: ack}
  ListCmdable.LRem: {kind: ack, only: [github.com/redis/go-redis/v9]}
  cmdable.HSet: {kind: write, handle: none, op: upsert, autocommit: true}
  Cmdable.HSet: {kind: write, handle: none, op: upsert, autocommit: true}
  HashCmdable.HSet: {kind: write, handle: none, op: upsert, autocommit: true, only: [github.com/redis/go-redis/v9]}
  cmdable.HMSet: {kind: write, handle: none, op: upsert, autocommit: true}
  Cmdable.HMSet: {kind: write, handle: none, op: upsert, autocommit: true}
  HashCmdable.HMSet: {kind: write, handle: none, op: upsert, autocommit: true, only: [github.com/redis/go-redis/v9]}
  cmdable.HSetNX: {kind: write, handle: none, op: upsert, autocommit: true}
  Cmdable.HSetNX: {kind: write, handle: none, op: upsert, autocommit: true}
  HashCmdable.HSetNX: {kind: write, handle: none, op: upsert, autocommit: true, only: [github.com/redis/go-redis/v9]}
  cmdable.HIncrBy: {kind: ignore}
  Cmdable.HIncrBy: {kind: ignore}
  HashCmdable.HIncrBy: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.HIncrByFloat: {kind: ignore}
  Cmdable.HIncrByFloat: {kind: ignore}
  HashCmdable.HIncrByFloat: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.SetNX: {kind: dedupe, key: 1}
  Cmdable.SetNX: {kind: dedupe, key: 1}
  StringCmdable.SetNX: {kind: dedupe, key: 1, only: [github.com/redis/go-redis/v9]}
  # Caches, counters and sets: state of the application only where it says so. A key
  # that is looked up and set may be the record of what was handled.
  cmdable.Get: {kind: recall, key: 1}
  Cmdable.Get: {kind: recall, key: 1}
  StringCmdable.Get: {kind: recall, key: 1, only: [github.com/redis/go-redis/v9]}
  cmdable.Set: {kind: remember, key: 1}
  Cmdable.Set: {kind: remember, key: 1}
  StringCmdable.Set: {kind: remember, key: 1, only: [github.com/redis/go-redis/v9]}
  cmdable.SetEX: {kind: remember, key: 1, only: [github.com/go-redis/redis/v8]}
  Cmdable.SetEX: {kind: remember, key: 1, only: [github.com/go-redis/redis/v8]}
  cmdable.SetEx: {kind: remember, key: 1, only: [github.com/redis/go-redis/v9]}
  Cmdable.SetEx: {kind: remember, key: 1, only: [github.com/redis/go-redis/v9]}
  StringCmdable.SetEx: {kind: remember, key: 1, only: [github.com/redis/go-redis/v9]}
  cmdable.SetXX: {kind: remember, key: 1}
  Cmdable.SetXX: {kind: remember, key: 1}
  StringCmdable.SetXX: {kind: remember, key: 1, only: [github.com/redis/go-redis/v9]}
  cmdable.SetArgs: {kind: remember, key: 1}
  Cmdable.SetArgs: {kind: remember, key: 1}
  StringCmdable.SetArgs: {kind: remember, key: 1, only: [github.com/redis/go-redis/v9]}
  cmdable.GetSet: {kind: ignore}
  Cmdable.GetSet: {kind: ignore}
  StringCmdable.GetSet: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.GetDel: {kind: ignore}
  Cmdable.GetDel: {kind: ignore}
  StringCmdable.GetDel: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.JSONGet: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  Cmdable.JSONGet: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  JSONCmdable.JSONGet: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.GetEx: {kind: recall, key: 1}
  Cmdable.GetEx: {kind: recall, key: 1}
  StringCmdable.GetEx: {kind: recall, key: 1, only: [github.com/redis/go-redis/v9]}
  cmdable.MGet: {kind: recall, key: 1}
  Cmdable.MGet: {kind: recall, key: 1}
  StringCmdable.MGet: {kind: recall, key: 1, only: [github.com/redis/go-redis/v9]}
  cmdable.MSet: {kind: ignore}
  Cmdable.MSet: {kind: ignore}
  StringCmdable.MSet: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.MSetNX: {kind: ignore}
  Cmdable.MSetNX: {kind: ignore}
  StringCmdable.MSetNX: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.Append: {kind: ignore}
  Cmdable.Append: {kind: ignore}
  StringCmdable.Append: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.Incr: {kind: ignore}
  Cmdable.Incr: {kind: ignore}
  StringCmdable.Incr: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.IncrBy: {kind: ignore}
  Cmdable.IncrBy: {kind: ignore}
  StringCmdable.IncrBy: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.IncrByFloat: {kind: ignore}
  Cmdable.IncrByFloat: {kind: ignore}
  StringCmdable.IncrByFloat: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.Decr: {kind: ignore}
  Cmdable.Decr: {kind: ignore}
  StringCmdable.Decr: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.DecrBy: {kind: ignore}
  Cmdable.DecrBy: {kind: ignore}
  StringCmdable.DecrBy: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.Del: {kind: forget, key: 1}
  Cmdable.Del: {kind: forget, key: 1}
  GenericCmdable.Del: {kind: forget, key: 1, only: [github.com/redis/go-redis/v9]}
  cmdable.DelExArgs: {kind: forget, key: 1, only: [github.com/redis/go-redis/v9]}
  Cmdable.DelExArgs: {kind: forget, key: 1, only: [github.com/redis/go-redis/v9]}
  StringCmdable.DelExArgs: {kind: forget, key: 1, only: [github.com/redis/go-redis/v9]}
  cmdable.Unlink: {kind: forget, key: 1}
  Cmdable.Unlink: {kind: forget, key: 1}
  cmdable.Exists: {kind: recall, key: 1}
  Cmdable.Exists: {kind: recall, key: 1}
  GenericCmdable.Exists: {kind: recall, key: 1, only: [github.com/redis/go-redis/v9]}
  cmdable.Expire: {kind: ignore, expires: 1}
  Cmdable.Expire: {kind: ignore, expires: 1}
  GenericCmdable.Expire: {kind: ignore, expires: 1, only: [github.com/redis/go-redis/v9]}
  cmdable.ExpireAt: {kind: ignore, expires: 1}
  Cmdable.ExpireAt: {kind: ignore, expires: 1}
  GenericCmdable.ExpireAt: {kind: ignore, expires: 1, only: [github.com/redis/go-redis/v9]}
  cmdable.PExpire: {kind: ignore, expires: 1}
  Cmdable.PExpire: {kind: ignore, expires: 1}
  GenericCmdable.PExpire: {kind: ignore, expires: 1, only: [github.com/redis/go-redis/v9]}
  cmdable.Persist: {kind: ignore}
  Cmdable.Persist: {kind: ignore}
  GenericCmdable.Persist: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.TTL: {kind: ignore}
  Cmdable.TTL: {kind: ignore}
  GenericCmdable.TTL: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.Touch: {kind: ignore}
  Cmdable.Touch: {kind: ignore}
  GenericCmdable.Touch: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.Rename: {kind: ignore}
  Cmdable.Rename: {kind: ignore}
  GenericCmdable.Rename: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.HGet: {kind: recall, key: 1}
  Cmdable.HGet: {kind: recall, key: 1}
  HashCmdable.HGet: {kind: recall, key: 1, only: [github.com/redis/go-redis/v9]}
  cmdable.HGetAll: {kind: ignore}
  Cmdable.HGetAll: {kind: ignore}
  HashCmdable.HGetAll: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.HMGet: {kind: ignore}
  Cmdable.HMGet: {kind: ignore}
  HashCmdable.HMGet: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.HExists: {kind: recall, key: 1}
  Cmdable.HExists: {kind: recall, key: 1}
  HashCmdable.HExists: {kind: recall, key: 1, only: [github.com/redis/go-redis/v9]}
  cmdable.HDel: {kind: forget, key: 1}
  Cmdable.HDel: {kind: forget, key: 1}
  HashCmdable.HDel: {kind: forget, key: 1, only: [github.com/redis/go-redis/v9]}
  cmdable.SAdd: {kind: remember, key: 1}
  Cmdable.SAdd: {kind: remember, key: 1}
  SetCmdable.SAdd: {kind: remember, key: 1, only: [github.com/redis/go-redis/v9]}
  cmdable.SRem: {kind: forget, key: 1}
  Cmdable.SRem: {kind: forget, key: 1}
  SetCmdable.SRem: {kind: forget, key: 1, only: [github.com/redis/go-redis/v9]}
  cmdable.SIsMember: {kind: recall, key: 1}
  Cmdable.SIsMember: {kind: recall, key: 1}
  SetCmdable.SIsMember: {kind: recall, key: 1, only: [github.com/redis/go-redis/v9]}
  cmdable.SMembers: {kind: ignore}
  Cmdable.SMembers: {kind: ignore}
  SetCmdable.SMembers: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.ZAdd: {kind: ignore}
  Cmdable.ZAdd: {kind: ignore}
  SortedSetCmdable.ZAdd: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.ZRem: {kind: ignore}
  Cmdable.ZRem: {kind: ignore}
  SortedSetCmdable.ZRem: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.ZIncrBy: {kind: ignore}
  Cmdable.ZIncrBy: {kind: ignore}
  SortedSetCmdable.ZIncrBy: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.LLen: {kind: ignore}
  Cmdable.LLen: {kind: ignore}
  ListCmdable.LLen: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.LRange: {kind: ignore}
  Cmdable.LRange: {kind: ignore}
  ListCmdable.LRange: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.LTrim: {kind: ignore}
  Cmdable.LTrim: {kind: ignore}
  ListCmdable.LTrim: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.LSet: {kind: ignore}
  Cmdable.LSet: {kind: ignore}
  ListCmdable.LSet: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.LIndex: {kind: ignore}
  Cmdable.LIndex: {kind: ignore}
  ListCmdable.LIndex: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.LInsert: {kind: ignore}
  Cmdable.LInsert: {kind: ignore}
  ListCmdable.LInsert: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  Script.Run: {kind: script, key: 2}
  Script.Eval: {kind: script, key: 2}
  Script.EvalSha: {kind: script, key: 2}
  cmdable.Eval: {kind: script, key: 2}
  Cmdable.Eval: {kind: script, key: 2}
  ScriptingFunctionsCmdable.Eval: {kind: script, key: 2, only: [github.com/redis/go-redis/v9]}
  cmdable.EvalSha: {kind: script, key: 2}
  Cmdable.EvalSha: {kind: script, key: 2}
  ScriptingFunctionsCmdable.EvalSha: {kind: script, key: 2, only: [github.com/redis/go-redis/v9]}
  cmdable.XTrim: {kind: ignore, only: [github.com/go-redis/redis/v8]}
  Cmdable.XTrim: {kind: ignore, only: [github.com/go-redis/redis/v8]}
  cmdable.XTrimMaxLen: {kind: ignore}
  Cmdable.XTrimMaxLen: {kind: ignore}
  StreamCmdable.XTrimMaxLen: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.XLen: {kind: ignore}
  Cmdable.XLen: {kind: ignore}
  StreamCmdable.XLen: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.XRange: {kind: ignore}
  Cmdable.XRange: {kind: ignore}
  StreamCmdable.XRange: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.XPending: {kind: ignore}
  Cmdable.XPending: {kind: ignore}
  StreamCmdable.XPending: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.XPendingExt: {kind: ignore}
  Cmdable.XPendingExt: {kind: ignore}
  StreamCmdable.XPendingExt: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.XGroupCreate: {kind: ignore}
  Cmdable.XGroupCreate: {kind: ignore}
  StreamCmdable.XGroupCreate: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.XGroupCreateMkStream: {kind: ignore}
  Cmdable.XGroupCreateMkStream: {kind: ignore}
  StreamCmdable.XGroupCreateMkStream: {kind: ignore, only: [github.com/redis/go-redis/v9]}
  cmdable.XInfoGroups: {kind: ignore}
  Cmdable.XInfoGroups: {kind: ignore}
  StreamCmdable.XInfoGroups: {kind: ignore, only: [github.com/redis/go-redis/v9]}
modes:
  # These succeed without storing the message if the list is empty.
  LPushX RPushX:
    - {confirm: unknown}
  # Only the user's own code can move a failed message back.
  BLMove LMove BLMoveM LMoveM BRPopLPush RPopLPush:
    - {doubt: unresolved}
  # A pop removes the message.
  BLPop BRPop LPop RPop LPopCount RPopCount BLMPop LMPop:
    - {early: true}
  XReadGroup:
    - {when: [NoAck=true], ack: auto, on-error: drop, early: true}
    # Only another ID, or a claim, returns an entry that was not acknowledged.
    - {when: ["Streams=>", "!Claim"], skips-pending: true}
  SetArgs:
    - {when: [Mode=NX], kind: dedupe}
clients:
  # The interfaces are left out because a pipeline implements them, and Exec returns its errors.
  - {publishes: [cmdable.XAdd], future: true}
