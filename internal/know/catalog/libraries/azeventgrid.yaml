library: azeventgrid
modules: [github.com/Azure/azure-sdk-for-go/sdk/messaging/eventgrid/azeventgrid]
packages: [github.com/Azure/azure-sdk-for-go/sdk/messaging/eventgrid/azeventgrid]
broker: eventgrid
types:
  Client: {class: producer}
functions:
  Client.PublishEvents: {kind: publish, confirm: sync, payload: 1}
  Client.PublishCloudEvents: {kind: publish, confirm: sync, payload: 1}
  Client.PublishCustomEventEvents: {kind: publish, confirm: sync, payload: 1}
