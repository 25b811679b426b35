library: gcp-cloudtasks
modules: [cloud.google.com/go/cloudtasks]
packages:
  - cloud.google.com/go/cloudtasks/apiv2
  - cloud.google.com/go/cloudtasks/apiv2beta2
  - cloud.google.com/go/cloudtasks/apiv2beta3
broker: cloudtasks
types:
  Client: {class: producer}
functions:
  Client.CreateTask: {kind: publish, confirm: sync, payload: 1}
  Client.LeaseTasks: {kind: receive, ack: explicit, on-error: redeliver, only: [cloud.google.com/go/cloudtasks/apiv2beta2]}
  Client.AcknowledgeTask: {kind: ack, only: [cloud.google.com/go/cloudtasks/apiv2beta2]}
