library: eventstoredb
modules:
  - github.com/EventStore/EventStore-Client-Go/v4
  - github.com/EventStore/EventStore-Client-Go/v3
  - github.com/EventStore/EventStore-Client-Go
  - github.com/kurrent-io/KurrentDB-Client-Go
packages:
  - github.com/EventStore/EventStore-Client-Go/v4/esdb
  - github.com/EventStore/EventStore-Client-Go/v3/esdb
  - github.com/EventStore/EventStore-Client-Go/esdb
  - github.com/kurrent-io/KurrentDB-Client-Go/kurrentdb
broker: eventstoredb
types:
  ResolvedEvent: {class: message}
functions:
  # The stream is the state: an append is a write that commits at once.
  Client.AppendToStream: {kind: write, handle: none, entity: 1, op: insert, autocommit: true}
  Client.MultiStreamAppend: {kind: write, handle: none, op: insert, autocommit: true, only: [github.com/kurrent-io/KurrentDB-Client-Go/kurrentdb]}
  Client.DeleteStream: {kind: write, handle: none, entity: 1, op: delete, autocommit: true}
  Client.TombstoneStream: {kind: write, handle: none, entity: 1, op: delete, autocommit: true}
  PersistentSubscription.Recv: {kind: receive, ack: explicit, on-error: redeliver}
  PersistentSubscription.Ack: {kind: ack}
  PersistentSubscription.Nack: {kind: nack}
  Subscription.Recv: {kind: receive, ack: offset, on-error: skip}
