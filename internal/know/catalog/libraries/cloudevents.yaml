library: cloudevents
modules: [github.com/cloudevents/sdk-go/v2]
packages:
  - github.com/cloudevents/sdk-go/v2
  - github.com/cloudevents/sdk-go/v2/client
  - github.com/cloudevents/sdk-go/v2/protocol
  - github.com/cloudevents/sdk-go/v2/protocol/http
broker: cloudevents
types:
  Client: {class: producer, only: [github.com/cloudevents/sdk-go/v2/client]}
functions:
  Client.Send: {kind: publish, confirm: sync, payload: 1, only: [github.com/cloudevents/sdk-go/v2/client]}
  Client.Request: {kind: publish, confirm: sync, payload: 1, only: [github.com/cloudevents/sdk-go/v2/client]}
  Client.StartReceiver: {kind: handler, func: 1, ack: return, on-error: redeliver, only: [github.com/cloudevents/sdk-go/v2/client]}
  # The top-level package has variables for the functions of the others.
  NewHTTPReceiveHandler: {kind: handler, func: 2, ack: return, on-error: redeliver, only: [github.com/cloudevents/sdk-go/v2, github.com/cloudevents/sdk-go/v2/client]}
  Sender.Send: {kind: publish, confirm: sync, payload: 1, only: [github.com/cloudevents/sdk-go/v2/protocol]}
  Requester.Request: {kind: publish, confirm: sync, payload: 1, only: [github.com/cloudevents/sdk-go/v2/protocol]}
  Receiver.Receive: {kind: receive, ack: explicit, on-error: redeliver, only: [github.com/cloudevents/sdk-go/v2/protocol]}
  Responder.Respond: {kind: receive, ack: explicit, on-error: redeliver, only: [github.com/cloudevents/sdk-go/v2/protocol]}
  Protocol.Receive: {kind: receive, ack: explicit, on-error: redeliver, only: [github.com/cloudevents/sdk-go/v2/protocol/http]}
  Protocol.Respond: {kind: receive, ack: explicit, on-error: redeliver, only: [github.com/cloudevents/sdk-go/v2/protocol/http]}
  NewEventFromHTTPRequest: {kind: verify, only: [github.com/cloudevents/sdk-go/v2, github.com/cloudevents/sdk-go/v2/protocol/http]}
  NewEventsFromHTTPRequest: {kind: verify, only: [github.com/cloudevents/sdk-go/v2, github.com/cloudevents/sdk-go/v2/protocol/http]}
  NewMessageFromHttpRequest: {kind: verify, only: [github.com/cloudevents/sdk-go/v2/protocol/http]}
