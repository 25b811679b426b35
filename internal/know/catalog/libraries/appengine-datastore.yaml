# A transaction travels in the context.
library: appengine-datastore
modules: [google.golang.org/appengine]
packages: [google.golang.org/appengine/datastore]
functions:
  RunInTransaction: {kind: run-in-tx, func: 1, ctx-param: 0, retries: true}
  Put: {kind: write, op: save, key: 1, entity: 2}
  PutMulti: {kind: write, op: save, key: 1, entity: 2}
  Delete: {kind: write, op: delete, key: 1}
  DeleteMulti: {kind: write, op: delete, key: 1}
  Get: {kind: read, key: 1, entity: 2}
  GetMulti: {kind: read, key: 1, entity: 2}
  NewQuery: {kind: bind, handle: none, entity: 0}
  Query.*: {kind: bind}
  Query.Filter: {kind: bind, clause: where, text: 0}
  Query.Count: {kind: read, handle: 0}
  Query.GetAll: {kind: read, handle: 0}
  Query.Run: {kind: read, handle: 0}
