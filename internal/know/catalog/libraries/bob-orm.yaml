# The queries of generated models. One, All and Cursor also run a write that returns rows.
library: bob
modules: [github.com/stephenafamo/bob]
packages: [github.com/stephenafamo/bob/orm]
functions:
  ExecQuery.Exec: {kind: write, handle: 1}
  Query.One: {kind: read, handle: 1}
  Query.All: {kind: read, handle: 1}
  Query.Cursor: {kind: read, handle: 1}
