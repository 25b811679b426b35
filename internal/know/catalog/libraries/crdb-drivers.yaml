library: cockroach-go
modules: [github.com/cockroachdb/cockroach-go/v2]
packages:
  - github.com/cockroachdb/cockroach-go/v2/crdb/crdbgorm
  - github.com/cockroachdb/cockroach-go/v2/crdb/crdbpgx
  - github.com/cockroachdb/cockroach-go/v2/crdb/crdbpgxv5
  - github.com/cockroachdb/cockroach-go/v2/crdb/crdbsqlx
functions:
  ExecuteTx: {kind: run-in-tx, handle: 1, func: 3, tx-param: 0, retries: true}
