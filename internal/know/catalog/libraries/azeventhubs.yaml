library: azeventhubs
modules: [github.com/Azure/azure-sdk-for-go/sdk/messaging/azeventhubs]
packages: [github.com/Azure/azure-sdk-for-go/sdk/messaging/azeventhubs]
broker: eventhubs
types:
  ProducerClient: {class: producer}
  ReceivedEventData: {class: message}
functions:
  ProducerClient.SendEventDataBatch: {kind: publish, confirm: sync, payload: 1}
  PartitionClient.ReceiveEvents: {kind: receive, ack: offset, on-error: skip}
  ProcessorPartitionClient.ReceiveEvents: {kind: receive, ack: offset, on-error: skip}
  ProcessorPartitionClient.UpdateCheckpoint: {kind: ack}
