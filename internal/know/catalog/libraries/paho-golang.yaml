library: paho.golang
modules: [github.com/eclipse/paho.golang]
packages: [github.com/eclipse/paho.golang/paho, github.com/eclipse/paho.golang/autopaho]
broker: mqtt
types:
  Client: {class: producer, only: [github.com/eclipse/paho.golang/paho]}
  PublishReceived: {class: message, only: [github.com/eclipse/paho.golang/paho]}
  ConnectionManager: {class: producer, only: [github.com/eclipse/paho.golang/autopaho]}
functions:
  Client.Publish: {kind: publish, confirm: sync, payload: 1, only: [github.com/eclipse/paho.golang/paho]}
  Client.PublishWithOptions: {kind: publish, confirm: sync, payload: 1, only: [github.com/eclipse/paho.golang/paho]}
  Client.Ack: {kind: ack, only: [github.com/eclipse/paho.golang/paho]}
  # Whether a message can come twice depends on the QoS of a separate subscription.
  Client.AddOnPublishReceived: {kind: handler, func: 0, only: [github.com/eclipse/paho.golang/paho]}
  Router.RegisterHandler: {kind: handler, func: 1, topic: 0, only: [github.com/eclipse/paho.golang/paho]}
  StandardRouter.RegisterHandler: {kind: handler, func: 1, topic: 0, only: [github.com/eclipse/paho.golang/paho]}
  StandardRouter.DefaultHandler: {kind: handler, func: 0, only: [github.com/eclipse/paho.golang/paho]}
  ConnectionManager.Publish: {kind: publish, confirm: sync, payload: 1, only: [github.com/eclipse/paho.golang/autopaho]}
  ConnectionManager.PublishViaQueue: {kind: publish, confirm: async, payload: 1, only: [github.com/eclipse/paho.golang/autopaho]}
  ConnectionManager.AddOnPublishReceived: {kind: handler, func: 0, only: [github.com/eclipse/paho.golang/autopaho]}
  NewStandardRouterWithDefault: {kind: handler, func: 0, only: [github.com/eclipse/paho.golang/paho]}
  NewSingleHandlerRouter: {kind: handler, func: 0, only: [github.com/eclipse/paho.golang/paho]}
  NewClient: {kind: consumer, only: [github.com/eclipse/paho.golang/paho]}
  Client.Subscribe: {kind: consumer, only: [github.com/eclipse/paho.golang/paho]}
  ConnectionManager.Subscribe: {kind: consumer, only: [github.com/eclipse/paho.golang/autopaho]}
handlers:
  - {interface: ClientConfig, method: OnPublishReceived, only: [github.com/eclipse/paho.golang/paho]}
modes:
  NewClient:
    - {when: [EnableManualAcknowledgment=true], shared: true, ack: explicit, on-error: redeliver}
  # With QoS 0 a publish only writes to the socket. Method 1 is PublishMethod_AsyncSend,
  # whose outcome cannot be read.
  Publish PublishWithOptions:
    - {when: ["QoS=|0"], confirm: none}
    - {when: [Method=1], confirm: none}
    - {when: ["QoS=1|2", "Method=|0"]}
    - {confirm: unknown}
  # QoS 1 is at least once. The client acknowledges whatever the handlers return.
  Subscribe:
    - {when: [QoS=1], ack: return, on-error: skip}
    - {ack: unknown, on-error: unknown}
