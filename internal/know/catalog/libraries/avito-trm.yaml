# The transaction travels in the context. A nested Do joins it, unless the settings say otherwise.
library: avito-trm
modules: [github.com/avito-tech/go-transaction-manager/trm/v2, github.com/avito-tech/go-transaction-manager]
packages: [github.com/avito-tech/go-transaction-manager/trm/v2, github.com/avito-tech/go-transaction-manager/trm]
types:
  Manager: {class: pool}
  Transaction: {class: tx}
functions:
  Manager.Do: {kind: run-in-tx, func: 1, ctx-param: 0}
  Manager.DoWithSettings: {kind: run-in-tx, func: 2, ctx-param: 0}
  Transaction.Commit: {kind: commit}
  Transaction.Rollback: {kind: rollback}
