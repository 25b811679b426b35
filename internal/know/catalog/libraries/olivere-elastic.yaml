library: olivere-elastic
modules: [github.com/olivere/elastic/v7, github.com/olivere/elastic]
packages: [github.com/olivere/elastic/v7, github.com/olivere/elastic]
functions:
  IndexService.*: {kind: bind}
  IndexService.BodyJson: {kind: bind, entity: 0}
  IndexService.Do: {kind: write, op: index, handle: none}
  UpdateService.*: {kind: bind}
  UpdateService.Doc: {kind: bind, entity: 0}
  UpdateService.Do: {kind: write, op: index, handle: none}
  DeleteService.Do: {kind: side-effect, action: idempotent}
  BulkService.Do: {kind: side-effect}
  UpdateByQueryService.Do: {kind: side-effect}
  DeleteByQueryService.Do: {kind: side-effect, action: idempotent}
  BulkProcessor.Add: {kind: ignore}
modes:
  # It only queues the request. Workers send it later, in any order, and report a failure to a callback.
  BulkProcessor.Add:
    - {doubt: unresolved}
