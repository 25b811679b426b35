library: paho.mqtt.golang
modules: [github.com/eclipse/paho.mqtt.golang]
packages: [github.com/eclipse/paho.mqtt.golang]
broker: mqtt
types:
  Client: {class: producer}
  Message: {class: message}
functions:
  # The Token tells of the broker, with QoS 1 and 2.
  Client.Publish: {kind: publish, confirm: async, topic: 0, payload: 3}
  Token.Wait: {kind: flush}
  Token.WaitTimeout: {kind: flush}
  Token.Done: {kind: flush}
  WaitTokenTimeout: {kind: flush, handle: 0}
  # Acked when the callback returns; it has no way to say that it failed.
  Client.Subscribe: {kind: handler, func: 2, topic: 0, ack: return, on-error: drop}
  # These do not show the QoS, which decides whether a message can come twice.
  Client.SubscribeMultiple: {kind: handler, func: 1}
  Client.AddRoute: {kind: handler, func: 1, topic: 0}
  ClientOptions.SetDefaultPublishHandler: {kind: handler, func: 0}
  Message.Ack: {kind: ack}
  ClientOptions.SetAutoAckDisabled: {kind: consumer}
handlers:
  - {interface: ClientOptions, method: DefaultPublishHandler}
modes:
  SetAutoAckDisabled:
    - {when: ["#0=false"]}
    - {when: ["#0=true"], shared: true, ack: explicit, on-error: redeliver}
    - {shared: true, ack: unknown, on-error: unknown}
  SubscribeMultiple:
    - {ack: unknown, on-error: unknown}
  # QoS 1 is at least once. With QoS 2, a crash replays a message only to a kept session.
  Subscribe:
    - {when: ["#1=0"], ack: return, on-error: drop}
    - {when: ["#1=1"], ack: return, on-error: skip}
    - {ack: unknown, on-error: unknown}
clients:
  - {publishes: [Publish], future: true, qos: 1, timed-wait: WaitTimeout}
