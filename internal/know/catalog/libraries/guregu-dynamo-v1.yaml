library: guregu-dynamo
modules: [github.com/guregu/dynamo]
packages: [github.com/guregu/dynamo]
functions:
  Put.RunWithContext: {kind: write, op: save, autocommit: true}
  Put.OldValueWithContext: {kind: write, op: save, autocommit: true}
  Update.RunWithContext: {kind: write, op: update, autocommit: true}
  Update.ValueWithContext: {kind: write, op: update, autocommit: true}
  Update.OldValueWithContext: {kind: write, op: update, autocommit: true}
  Delete.RunWithContext: {kind: write, op: delete, autocommit: true}
  Delete.OldValueWithContext: {kind: write, op: delete, autocommit: true}
  BatchWrite.RunWithContext: {kind: write, autocommit: true}
  WriteTx.RunWithContext: {kind: write, autocommit: true}
  GetTx.RunWithContext: {kind: read}
  BatchGet.AllWithContext: {kind: read}
  Query.OneWithContext: {kind: read}
  Query.AllWithContext: {kind: read}
  Query.CountWithContext: {kind: read}
  Scan.AllWithContext: {kind: read}
