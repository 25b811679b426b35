library: go-queue-kq
modules: [github.com/zeromicro/go-queue]
packages: [github.com/zeromicro/go-queue/kq]
broker: kafka
types:
  Pusher: {class: producer}
functions:
  # A Pusher gathers messages and sends them behind the caller's back; what
  # fails then is only logged. The arguments differ with the version.
  Pusher.Push: {kind: publish, confirm: async}
  Pusher.PushWithKey: {kind: publish, confirm: async}
  Pusher.KPush: {kind: publish, confirm: async}
  Pusher.Close: {kind: flush}
  WithHandle: {kind: handler, func: 0, ack: return, on-error: skip}
  NewQueue: {kind: handler, func: 1, ack: return, on-error: skip}
  MustNewQueue: {kind: handler, func: 1, ack: return, on-error: skip}
handlers:
  # The offset is committed even after an error, unless the configuration says
  # otherwise.
  - {interface: ConsumeHandler, method: Consume, ack: return, on-error: skip}
clients:
  # Push uses the current time as the key.
  - publishes: [Push]
    create: [NewPusher]
    generates-key: true
    traits:
      - {trait: discards-results, when: ["!WithSyncPush"]}
      - {trait: ignores-key, when: ["!WithBalancer"]}
  - {publishes: [PushWithKey, KPush], key-arg: 1}
