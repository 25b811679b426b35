library: cadence
modules: [go.uber.org/cadence]
packages: [go.uber.org/cadence/client, go.uber.org/cadence/activity, go.uber.org/cadence/worker, go.uber.org/cadence/workflow]
broker: cadence
types:
  Client: {class: producer, only: [go.uber.org/cadence/client]}
functions:
  Client.StartWorkflow: {kind: publish, confirm: sync, payload: 3, only: [go.uber.org/cadence/client]}
  Client.ExecuteWorkflow: {kind: publish, confirm: sync, payload: 3, only: [go.uber.org/cadence/client]}
  Client.SignalWorkflow: {kind: publish, confirm: sync, topic: 3, key: 1, payload: 4, only: [go.uber.org/cadence/client]}
  Client.SignalWithStartWorkflow: {kind: publish, confirm: sync, topic: 2, key: 1, payload: 3, only: [go.uber.org/cadence/client]}
  Register: {kind: handler, func: 0, methods: true, only: [go.uber.org/cadence/activity]}
  RegisterWithOptions: {kind: handler, func: 0, methods: true, only: [go.uber.org/cadence/activity]}
  Worker.RegisterActivity: {kind: handler, func: 0, methods: true, only: [go.uber.org/cadence/worker]}
  Worker.RegisterActivityWithOptions: {kind: handler, func: 0, methods: true, only: [go.uber.org/cadence/worker]}
  WithActivityOptions: {kind: consumer, only: [go.uber.org/cadence/workflow]}
  WithRetryPolicy: {kind: consumer, only: [go.uber.org/cadence/workflow]}
modes:
  # An activity runs again only under a retry policy. By default its workflow gets the failure.
  WithActivityOptions:
    - {when: [RetryPolicy], ack: return, on-error: redeliver}
    - {ack: unknown, on-error: unknown}
  WithRetryPolicy:
    - {ack: return, on-error: redeliver}
