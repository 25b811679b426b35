library: go-nsq
modules: [github.com/nsqio/go-nsq]
packages: [github.com/nsqio/go-nsq]
broker: nsq
types:
  Producer: {class: producer}
  Message: {class: message}
functions:
  Producer.Publish: {kind: publish, confirm: sync, topic: 0, payload: 1}
  Producer.MultiPublish: {kind: publish, confirm: sync, topic: 0, payload: 1}
  Producer.DeferredPublish: {kind: publish, confirm: sync, topic: 0, payload: 2}
  Producer.PublishAsync: {kind: publish, confirm: async, topic: 0, payload: 1}
  Producer.MultiPublishAsync: {kind: publish, confirm: async, topic: 0, payload: 1}
  Producer.DeferredPublishAsync: {kind: publish, confirm: async, topic: 0, payload: 2}
  Message.Finish: {kind: ack}
  Consumer.AddHandler: {kind: handler, func: 0, ack: return, on-error: redeliver}
  Consumer.AddConcurrentHandlers: {kind: handler, func: 0, ack: return, on-error: redeliver}
  Message.Requeue: {kind: requeue, on-error: redeliver}
  Message.RequeueWithoutBackoff: {kind: requeue, on-error: redeliver}
  Message.Touch: {kind: ignore}
  Message.DisableAutoResponse: {kind: consumer}
modes:
  DisableAutoResponse:
    - {ack: explicit, on-error: redeliver}
handlers:
  - {interface: Handler, method: HandleMessage, ack: return, on-error: redeliver}
clients:
  - {publishes: [PublishAsync, MultiPublishAsync], callback: 2}
  - {publishes: [DeferredPublishAsync], callback: 3}
