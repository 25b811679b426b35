library: sqlboiler
modules: [github.com/aarondl/sqlboiler/v4, github.com/volatiletech/sqlboiler/v4, github.com/volatiletech/sqlboiler]
packages:
  - github.com/aarondl/sqlboiler/v4/queries
  - github.com/volatiletech/sqlboiler/v4/queries
  - github.com/volatiletech/sqlboiler/queries
types:
  Query: {class: either}
functions:
  Raw: {kind: bind, handle: none, sql: 0}
  # The executor is an argument; the G forms use the global one.
  Query.Exec: {kind: write, handle: 0}
  Query.ExecP: {kind: write, handle: 0}
  Query.ExecG: {kind: write, handle: none}
  Query.ExecContext: {kind: write, handle: 1}
  Query.ExecContextP: {kind: write, handle: 1}
  Query.ExecContextG: {kind: write, handle: none}
  Query.Query: {kind: read, handle: 0}
  Query.QueryP: {kind: read, handle: 0}
  Query.QueryG: {kind: read, handle: none}
  Query.QueryContext: {kind: read, handle: 1}
  Query.QueryContextP: {kind: read, handle: 1}
  Query.QueryContextG: {kind: read, handle: none}
  Query.QueryRow: {kind: read, handle: 0}
  Query.QueryRowG: {kind: read, handle: none}
  Query.QueryRowContext: {kind: read, handle: 1}
  Query.QueryRowContextG: {kind: read, handle: none}
  Query.Bind: {kind: read, handle: 1, entity: 2}
  Query.BindP: {kind: read, handle: 1, entity: 2}
  Query.BindG: {kind: read, handle: none, entity: 1}
