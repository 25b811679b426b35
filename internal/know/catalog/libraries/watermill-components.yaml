library: watermill-components
modules: [github.com/ThreeDotsLabs/watermill]
packages:
  - github.com/ThreeDotsLabs/watermill/components/forwarder
  - github.com/ThreeDotsLabs/watermill/components/delay
  - github.com/ThreeDotsLabs/watermill/components/metrics
  - github.com/ThreeDotsLabs/watermill/components/requestreply
  - github.com/ThreeDotsLabs/watermill/message/router/middleware
  - github.com/ThreeDotsLabs/watermill/pubsub/gochannel
broker: watermill
types:
  Publisher: {class: producer, only: [github.com/ThreeDotsLabs/watermill/components/forwarder]}
  CommandBus: {class: producer, only: [github.com/ThreeDotsLabs/watermill/components/requestreply]}
functions:
  # A forwarder's publisher is an outbox only on a publisher that writes in the
  # transaction.
  NewPublisher: {kind: bind, handle: 0, only: [github.com/ThreeDotsLabs/watermill/components/forwarder, github.com/ThreeDotsLabs/watermill/components/delay]}
  Publisher.Publish: {kind: publish, confirm: sync, topic: 0, payload: 1, only: [github.com/ThreeDotsLabs/watermill/components/forwarder]}
  PrometheusMetricsBuilder.DecoratePublisher: {kind: bind, handle: 0, only: [github.com/ThreeDotsLabs/watermill/components/metrics]}
  PublisherPrometheusMetricsDecorator.Publish: {kind: publish, confirm: sync, topic: 0, payload: 1, only: [github.com/ThreeDotsLabs/watermill/components/metrics]}
  CommandBus.SendWithModifiedMessage: {kind: publish, confirm: sync, payload: 1, only: [github.com/ThreeDotsLabs/watermill/components/requestreply]}
  SendWithReply: {kind: publish, handle: 1, confirm: sync, payload: 3, only: [github.com/ThreeDotsLabs/watermill/components/requestreply]}
  SendWithReplies: {kind: publish, handle: 1, confirm: sync, payload: 3, only: [github.com/ThreeDotsLabs/watermill/components/requestreply]}
  NewCommandHandler: {kind: handler, func: 2, ack: return, on-error: redeliver, only: [github.com/ThreeDotsLabs/watermill/components/requestreply]}
  NewCommandHandlerWithResult: {kind: handler, func: 2, ack: return, on-error: redeliver, only: [github.com/ThreeDotsLabs/watermill/components/requestreply]}
  # Remembers keys in this process, and only for a while.
  ExpiringKeyRepository.IsDuplicate: {kind: dedupe, key: 1, only: [github.com/ThreeDotsLabs/watermill/message/router/middleware]}
  Deduplicator.IsDuplicate: {kind: dedupe, key: 0, only: [github.com/ThreeDotsLabs/watermill/message/router/middleware]}
  # Stays in this process.
  GoChannel.Publish: {kind: ignore, only: [github.com/ThreeDotsLabs/watermill/pubsub/gochannel]}
