# What a dataset's Executor() returns.
library: goqu
modules: [github.com/doug-martin/goqu/v9]
packages: [github.com/doug-martin/goqu/v9/exec]
types:
  QueryExecutor: {class: either}
functions:
  QueryExecutor.Exec: {kind: write}
  QueryExecutor.ExecContext: {kind: write}
  QueryExecutor.Query: {kind: read}
  QueryExecutor.QueryContext: {kind: read}
  QueryExecutor.ScanStruct: {kind: read}
  QueryExecutor.ScanStructContext: {kind: read}
  QueryExecutor.ScanStructs: {kind: read}
  QueryExecutor.ScanStructsContext: {kind: read}
  QueryExecutor.ScanVal: {kind: read}
  QueryExecutor.ScanValContext: {kind: read}
  QueryExecutor.ScanVals: {kind: read}
  QueryExecutor.ScanValsContext: {kind: read}
  QueryExecutor.Scanner: {kind: read}
  QueryExecutor.ScannerContext: {kind: read}
