# v1 has a form without a context of each call, and the one with it is called RunWithContext.
library: guregu-dynamo
modules: [github.com/guregu/dynamo, github.com/guregu/dynamo/v2]
packages: [github.com/guregu/dynamo, github.com/guregu/dynamo/v2]
types:
  DB: {class: pool}
  Table: {class: pool}
functions:
  DB.Table: {kind: bind, entity: 0}
  DB.WriteTx: {kind: bind}
  DB.GetTx: {kind: bind}
  Table.Put: {kind: bind, op: save, entity: 0}
  Table.Update: {kind: bind, op: update}
  Table.Delete: {kind: bind, op: delete}
  Table.Get: {kind: bind}
  Table.Scan: {kind: bind}
  Table.Batch: {kind: bind}
  Table.Check: {kind: bind}
  Batch.Write: {kind: bind}
  Batch.Get: {kind: bind}
  Put.*: {kind: bind}
  Put.If: {kind: bind, clause: where, text: 0}
  Put.Run: {kind: write, op: save, autocommit: true}
  Put.OldValue: {kind: write, op: save, autocommit: true}
  Update.*: {kind: bind}
  Update.If: {kind: bind, clause: where, text: 0}
  Update.Set: {kind: bind, clause: set, text: 0}
  Update.SetExpr: {kind: bind, clause: set, text: 0}
  Update.Add: {kind: bind, clause: set, text: 0}
  Update.Run: {kind: write, op: update, autocommit: true}
  Update.Value: {kind: write, op: update, autocommit: true}
  Update.OldValue: {kind: write, op: update, autocommit: true}
  Update.OnlyUpdatedValue: {kind: write, op: update, autocommit: true, only: [github.com/guregu/dynamo/v2]}
  Update.OnlyUpdatedOldValue: {kind: write, op: update, autocommit: true, only: [github.com/guregu/dynamo/v2]}
  Delete.*: {kind: bind}
  Delete.If: {kind: bind, clause: where, text: 0}
  Delete.Run: {kind: write, op: delete, autocommit: true}
  Delete.OldValue: {kind: write, op: delete, autocommit: true}
  BatchWrite.*: {kind: bind}
  BatchWrite.Run: {kind: write, autocommit: true}
  # One atomic write.
  WriteTx.*: {kind: bind}
  WriteTx.Run: {kind: write, autocommit: true}
  GetTx.*: {kind: bind}
  GetTx.Run: {kind: read}
  GetTx.All: {kind: read}
  BatchGet.*: {kind: bind}
  BatchGet.All: {kind: read}
  Query.*: {kind: bind}
  Query.Filter: {kind: bind, clause: where, text: 0}
  Query.One: {kind: read}
  Query.All: {kind: read}
  Query.Count: {kind: read}
  Scan.*: {kind: bind}
  Scan.Filter: {kind: bind, clause: where, text: 0}
  Scan.All: {kind: read}
  Scan.Count: {kind: read}
  ConditionCheck.*: {kind: bind}
  ConditionCheck.If: {kind: bind, clause: where, text: 0}
