# What the Apache driver has added to gocql, whose entries hold for it too.
library: gocql
modules: [github.com/apache/cassandra-gocql-driver/v2]
packages: [github.com/apache/cassandra-gocql-driver/v2]
functions:
  Session.Batch: {kind: bind}
  Batch.Exec: {kind: write, autocommit: true}
  Batch.ExecContext: {kind: write, autocommit: true}
  Batch.Iter: {kind: write, autocommit: true}
  Batch.IterContext: {kind: write, autocommit: true}
  Batch.ExecCAS: {kind: write, op: conditional, autocommit: true}
  Batch.ExecCASContext: {kind: write, op: conditional, autocommit: true}
  Batch.MapExecCAS: {kind: write, op: conditional, autocommit: true}
  Batch.MapExecCASContext: {kind: write, op: conditional, autocommit: true}
  Query.ExecContext: {kind: write, autocommit: true}
  Query.ScanCASContext: {kind: write, op: conditional, autocommit: true}
  Query.MapScanCASContext: {kind: write, op: conditional, autocommit: true}
  Query.IterContext: {kind: read}
  Query.ScanContext: {kind: read}
  Query.MapScanContext: {kind: read}
