library: azure-event-hubs-go
modules: [github.com/Azure/azure-event-hubs-go/v3]
packages: [github.com/Azure/azure-event-hubs-go/v3]
broker: eventhubs
types:
  Hub: {class: producer}
functions:
  Hub.Send: {kind: publish, confirm: sync, payload: 1}
  Hub.SendBatch: {kind: publish, confirm: sync, payload: 1}
  # A failed event is passed by the next one.
  Hub.Receive: {kind: handler, func: 2, ack: return, on-error: skip}
