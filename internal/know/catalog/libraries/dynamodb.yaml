# Each call is durable on return; TransactWriteItems is one atomic write. The Execute calls run
# PartiQL, whose text may show them to be reads. dynamodb.go names the parts of a request.
library: dynamodb
modules: [github.com/aws/aws-sdk-go-v2/service/dynamodb]
packages: [github.com/aws/aws-sdk-go-v2/service/dynamodb]
types:
  Client: {class: pool}
functions:
  Client.PutItem: {kind: write, op: save, entity: 1, autocommit: true}
  Client.UpdateItem: {kind: write, op: update, entity: 1, autocommit: true}
  Client.DeleteItem: {kind: write, op: delete, entity: 1, autocommit: true}
  Client.BatchWriteItem: {kind: write, entity: 1, autocommit: true}
  Client.TransactWriteItems: {kind: write, entity: 1, autocommit: true}
  Client.GetItem: {kind: read, entity: 1}
  Client.BatchGetItem: {kind: read, entity: 1}
  Client.TransactGetItems: {kind: read, entity: 1}
  Client.Query: {kind: read, entity: 1}
  Client.Scan: {kind: read, entity: 1}
  Client.ExecuteStatement: {kind: write, entity: 1, autocommit: true}
  Client.BatchExecuteStatement: {kind: write, entity: 1, autocommit: true}
  Client.ExecuteTransaction: {kind: write, entity: 1, autocommit: true}
  NewScanPaginator: {kind: read, handle: 0, entity: 1}
  NewQueryPaginator: {kind: read, handle: 0, entity: 1}
