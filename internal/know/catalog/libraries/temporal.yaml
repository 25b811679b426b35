library: temporal
modules: [go.temporal.io/sdk]
packages: [go.temporal.io/sdk/client, go.temporal.io/sdk/worker]
broker: temporal
types:
  Client: {class: producer, only: [go.temporal.io/sdk/client]}
functions:
  Client.ExecuteWorkflow: {kind: publish, confirm: sync, payload: 3, only: [go.temporal.io/sdk/client]}
  Client.SignalWorkflow: {kind: publish, confirm: sync, topic: 3, key: 1, payload: 4, only: [go.temporal.io/sdk/client]}
  Client.SignalWithStartWorkflow: {kind: publish, confirm: sync, topic: 2, key: 1, payload: 3, only: [go.temporal.io/sdk/client]}
  Client.UpdateWorkflow: {kind: publish, confirm: sync, payload: 1, only: [go.temporal.io/sdk/client]}
  Client.UpdateWithStartWorkflow: {kind: publish, confirm: sync, payload: 1, only: [go.temporal.io/sdk/client]}
  Client.CompleteActivity: {kind: publish, confirm: sync, payload: 2, only: [go.temporal.io/sdk/client]}
  Client.CompleteActivityByID: {kind: publish, confirm: sync, payload: 5, only: [go.temporal.io/sdk/client]}
  # An activity that fails, or whose worker dies, runs again.
  ActivityRegistry.RegisterActivity: {kind: handler, func: 0, methods: true, ack: return, on-error: redeliver, only: [go.temporal.io/sdk/worker]}
  ActivityRegistry.RegisterActivityWithOptions: {kind: handler, func: 0, methods: true, ack: return, on-error: redeliver, only: [go.temporal.io/sdk/worker]}
