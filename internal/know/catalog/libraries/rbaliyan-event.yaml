library: rbaliyan-event
modules: [github.com/rbaliyan/event/v3]
packages: [github.com/rbaliyan/event/v3, github.com/rbaliyan/event/v3/outbox]
broker: event
functions:
  Event.Publish: {kind: publish, confirm: sync, payload: 1, only: [github.com/rbaliyan/event/v3]}
  Event.Subscribe: {kind: handler, func: 1, ack: return, on-error: redeliver, only: [github.com/rbaliyan/event/v3]}
  Publish: {kind: publish, confirm: sync, topic: 1, payload: 2, only: [github.com/rbaliyan/event/v3]}
  Publisher.PublishInTransaction: {kind: outbox-write, handle: 1, topic: 2, payload: 3, only: [github.com/rbaliyan/event/v3/outbox]}
  PostgresPublisher.PublishInTransaction: {kind: outbox-write, handle: 1, topic: 2, payload: 3, only: [github.com/rbaliyan/event/v3/outbox]}
  MongoPublisher.Publish: {kind: outbox-write, handle: 0, topic: 1, payload: 2, only: [github.com/rbaliyan/event/v3/outbox]}
  MongoPublisher.PublishInSession: {kind: outbox-write, handle: 1, topic: 2, payload: 3, only: [github.com/rbaliyan/event/v3/outbox]}
  MongoPublisher.PublishWithTransaction: {kind: run-in-tx, func: 4, ctx-param: 0, only: [github.com/rbaliyan/event/v3/outbox]}
