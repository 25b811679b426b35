# What generated clients call to write a node.
library: ent
modules: [entgo.io/ent]
packages: [entgo.io/ent/dialect/sql/sqlgraph]
functions:
  CreateNode: {kind: write, handle: 1, op: insert, entity: 2}
  BatchCreate: {kind: write, handle: 1, op: insert, entity: 2}
  UpdateNode: {kind: write, handle: 1, op: update, entity: 2}
  UpdateNodes: {kind: write, handle: 1, op: update, entity: 2}
  DeleteNodes: {kind: write, handle: 1, op: delete, entity: 2}
  QueryNodes: {kind: read, handle: 1, entity: 2}
  CountNodes: {kind: read, handle: 1, entity: 2}
