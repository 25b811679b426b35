library: watermill-cqrs
modules: [github.com/ThreeDotsLabs/watermill]
packages: [github.com/ThreeDotsLabs/watermill/components/cqrs]
broker: watermill
types:
  EventBus: {class: producer}
  CommandBus: {class: producer}
functions:
  EventBus.Publish: {kind: publish, confirm: sync, payload: 1}
  CommandBus.Send: {kind: publish, confirm: sync, payload: 1}
  CommandBus.SendWithModifiedMessage: {kind: publish, confirm: sync, payload: 1}
  # A bus is as good as the publisher that it is made of.
  NewEventBus: {kind: bind, handle: 0}
  NewEventBusWithConfig: {kind: bind, handle: 0}
  NewCommandBus: {kind: bind, handle: 0}
  NewCommandBusWithConfig: {kind: bind, handle: 0}
  NewEventHandler: {kind: handler, func: 1, ack: return, on-error: redeliver}
  NewGroupEventHandler: {kind: handler, func: 0, ack: return, on-error: redeliver}
  NewCommandHandler: {kind: handler, func: 1, ack: return, on-error: redeliver}
  EventProcessor.AddHandler: {kind: handler, func: 0, ack: return, on-error: redeliver}
  EventProcessor.AddHandlers: {kind: handler, func: 0, ack: return, on-error: redeliver}
  EventGroupProcessor.AddHandlersGroup: {kind: handler, func: 1, ack: return, on-error: redeliver}
  CommandProcessor.AddHandler: {kind: handler, func: 0, ack: return, on-error: redeliver}
  CommandProcessor.AddHandlers: {kind: handler, func: 0, ack: return, on-error: redeliver}
  NewCommandProcessorWithConfig: {kind: consumer}
modes:
  # With this option, a command whose handler fails is acknowledged.
  NewCommandProcessorWithConfig:
    - {when: [AckCommandHandlingErrors=false]}
    - {when: [AckCommandHandlingErrors], shared: true, doubt: unresolved}
handlers:
  - {interface: EventHandler, method: Handle, ack: return, on-error: redeliver}
  - {interface: GroupEventHandler, method: Handle, ack: return, on-error: redeliver}
  - {interface: CommandHandler, method: Handle, ack: return, on-error: redeliver}
clients:
  - {name: watermill, publishes: [Publish, Send, SendWithModifiedMessage], abstract: true}
