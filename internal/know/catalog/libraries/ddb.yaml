# Over DynamoDB: an item is stored by the keys that its method DDBKeys makes. A Transaction keeps its items in memory until Execute,
# one atomic write.
library: ddb
modules: [github.com/common-fate/ddb]
packages: [github.com/common-fate/ddb]
types:
  Client: {class: pool}
  Storage: {class: pool}
  DBTransaction: {class: pool}
  Transaction: {class: pool}
functions:
  Client.Put: {kind: write, op: save, entity: 1, autocommit: true}
  Client.PutBatch: {kind: write, op: save, entity: 1, autocommit: true}
  Client.TransactWriteItems: {kind: write, entity: 1, autocommit: true}
  Client.Delete: {kind: write, op: delete, entity: 1, autocommit: true}
  Client.DeleteBatch: {kind: write, op: delete, entity: 1, autocommit: true}
  Client.Get: {kind: read, entity: 2}
  Client.Query: {kind: read, entity: 1}
  Client.NewTransaction: {kind: bind}
  Storage.Put: {kind: write, op: save, entity: 1, autocommit: true}
  Storage.PutBatch: {kind: write, op: save, entity: 1, autocommit: true}
  Storage.TransactWriteItems: {kind: write, entity: 1, autocommit: true}
  Storage.Delete: {kind: write, op: delete, entity: 1, autocommit: true}
  Storage.DeleteBatch: {kind: write, op: delete, entity: 1, autocommit: true}
  Storage.Get: {kind: read, entity: 2}
  Storage.Query: {kind: read, entity: 1}
  Storage.NewTransaction: {kind: bind}
  DBTransaction.Put: {kind: ignore}
  DBTransaction.Delete: {kind: ignore}
  DBTransaction.Execute: {kind: write, autocommit: true}
  Transaction.Put: {kind: ignore}
  Transaction.Delete: {kind: ignore}
  Transaction.Execute: {kind: write, autocommit: true}
