library: scany
modules: [github.com/georgysavva/scany/v2]
packages: [github.com/georgysavva/scany/v2/pgxscan, github.com/georgysavva/scany/v2/sqlscan]
types:
  Querier: {class: either}
functions:
  Get: {kind: sql, handle: 1, sql: 3}
  Select: {kind: sql, handle: 1, sql: 3}
  API.Get: {kind: sql, handle: 1, sql: 3}
  API.Select: {kind: sql, handle: 1, sql: 3}
  Querier.Query: {kind: sql, sql: 1, only: [github.com/georgysavva/scany/v2/pgxscan]}
  Querier.QueryContext: {kind: sql, sql: 1, only: [github.com/georgysavva/scany/v2/sqlscan]}
