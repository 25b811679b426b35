library: azqueue
modules: [github.com/Azure/azure-sdk-for-go/sdk/storage/azqueue]
packages: [github.com/Azure/azure-sdk-for-go/sdk/storage/azqueue]
broker: azqueue
types:
  QueueClient: {class: producer}
functions:
  QueueClient.EnqueueMessage: {kind: publish, confirm: sync, payload: 1}
  QueueClient.DequeueMessage: {kind: receive, ack: explicit, on-error: redeliver}
  QueueClient.DequeueMessages: {kind: receive, ack: explicit, on-error: redeliver}
  QueueClient.DeleteMessage: {kind: ack}
  QueueClient.UpdateMessage: {kind: requeue, on-error: redeliver}
