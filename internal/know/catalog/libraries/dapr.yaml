library: dapr
modules: [github.com/dapr/go-sdk]
packages: [github.com/dapr/go-sdk/client, github.com/dapr/go-sdk/service/common]
broker: dapr
types:
  Client: {class: producer, only: [github.com/dapr/go-sdk/client]}
  GRPCClient: {class: producer, only: [github.com/dapr/go-sdk/client]}
  SubscriptionMessage: {class: message, only: [github.com/dapr/go-sdk/client]}
  TopicEvent: {class: message, only: [github.com/dapr/go-sdk/service/common]}
functions:
  Client.PublishEvent: {kind: publish, confirm: sync, topic: 2, payload: 3, only: [github.com/dapr/go-sdk/client]}
  Client.PublishEventfromCustomContent: {kind: publish, confirm: sync, topic: 2, payload: 3, only: [github.com/dapr/go-sdk/client]}
  Client.PublishEvents: {kind: publish, confirm: sync, topic: 2, payload: 3, only: [github.com/dapr/go-sdk/client]}
  Client.InvokeBinding: {kind: side-effect, payload: 1, only: [github.com/dapr/go-sdk/client]}
  Client.InvokeOutputBinding: {kind: side-effect, payload: 1, only: [github.com/dapr/go-sdk/client]}
  Client.InvokeMethod: {kind: side-effect, only: [github.com/dapr/go-sdk/client]}
  Client.InvokeMethodWithContent: {kind: side-effect, payload: 4, only: [github.com/dapr/go-sdk/client]}
  Client.SaveState: {kind: write, handle: none, op: upsert, autocommit: true, only: [github.com/dapr/go-sdk/client]}
  Client.SaveStateWithETag: {kind: write, handle: none, op: conditional, autocommit: true, only: [github.com/dapr/go-sdk/client]}
  Client.SaveBulkState: {kind: write, handle: none, op: upsert, autocommit: true, only: [github.com/dapr/go-sdk/client]}
  Client.DeleteState: {kind: write, handle: none, op: delete, autocommit: true, only: [github.com/dapr/go-sdk/client]}
  Client.DeleteStateWithETag: {kind: write, handle: none, op: delete, autocommit: true, only: [github.com/dapr/go-sdk/client]}
  Client.ExecuteStateTransaction: {kind: write, handle: none, op: upsert, autocommit: true, only: [github.com/dapr/go-sdk/client]}
  Client.SubscribeWithHandler: {kind: handler, func: 2, ack: return, on-error: redeliver, only: [github.com/dapr/go-sdk/client]}
  GRPCClient.PublishEvent: {kind: publish, confirm: sync, topic: 2, payload: 3, only: [github.com/dapr/go-sdk/client]}
  GRPCClient.PublishEventfromCustomContent: {kind: publish, confirm: sync, topic: 2, payload: 3, only: [github.com/dapr/go-sdk/client]}
  GRPCClient.PublishEvents: {kind: publish, confirm: sync, topic: 2, payload: 3, only: [github.com/dapr/go-sdk/client]}
  GRPCClient.InvokeBinding: {kind: side-effect, payload: 1, only: [github.com/dapr/go-sdk/client]}
  GRPCClient.InvokeOutputBinding: {kind: side-effect, payload: 1, only: [github.com/dapr/go-sdk/client]}
  GRPCClient.InvokeMethod: {kind: side-effect, only: [github.com/dapr/go-sdk/client]}
  GRPCClient.InvokeMethodWithContent: {kind: side-effect, payload: 4, only: [github.com/dapr/go-sdk/client]}
  GRPCClient.SaveState: {kind: write, handle: none, op: upsert, autocommit: true, only: [github.com/dapr/go-sdk/client]}
  GRPCClient.SaveStateWithETag: {kind: write, handle: none, op: conditional, autocommit: true, only: [github.com/dapr/go-sdk/client]}
  GRPCClient.SaveBulkState: {kind: write, handle: none, op: upsert, autocommit: true, only: [github.com/dapr/go-sdk/client]}
  GRPCClient.DeleteState: {kind: write, handle: none, op: delete, autocommit: true, only: [github.com/dapr/go-sdk/client]}
  GRPCClient.DeleteStateWithETag: {kind: write, handle: none, op: delete, autocommit: true, only: [github.com/dapr/go-sdk/client]}
  GRPCClient.ExecuteStateTransaction: {kind: write, handle: none, op: upsert, autocommit: true, only: [github.com/dapr/go-sdk/client]}
  GRPCClient.SubscribeWithHandler: {kind: handler, func: 2, ack: return, on-error: redeliver, only: [github.com/dapr/go-sdk/client]}
  Subscription.Receive: {kind: receive, ack: explicit, on-error: redeliver, only: [github.com/dapr/go-sdk/client]}
  SubscriptionMessage.Success: {kind: ack, only: [github.com/dapr/go-sdk/client]}
  SubscriptionMessage.Retry: {kind: requeue, on-error: redeliver, only: [github.com/dapr/go-sdk/client]}
  SubscriptionMessage.Drop: {kind: nack, on-error: drop, only: [github.com/dapr/go-sdk/client]}
  # The function returns (retry bool, err error); see retry-flag-brokers in lists.yaml.
  Service.AddTopicEventHandler: {kind: handler, func: 1, ack: return, on-error: redeliver, only: [github.com/dapr/go-sdk/service/common]}
  Service.AddBindingInvocationHandler: {kind: handler, func: 1, ack: return, on-error: redeliver, only: [github.com/dapr/go-sdk/service/common]}
handlers:
  - {method: Handle, param: TopicEvent, ack: return, on-error: redeliver, only: [github.com/dapr/go-sdk/service/common]}
