library: avito-trm
modules: [github.com/avito-tech/go-transaction-manager/trm/v2, github.com/avito-tech/go-transaction-manager]
packages:
  - github.com/avito-tech/go-transaction-manager/trm/v2/manager
  - github.com/avito-tech/go-transaction-manager/trm/manager
types:
  Manager: {class: pool}
  ChainedMW: {class: pool}
functions:
  Manager.Do: {kind: run-in-tx, func: 1, ctx-param: 0}
  Manager.DoWithSettings: {kind: run-in-tx, func: 2, ctx-param: 0}
  ChainedMW.Do: {kind: run-in-tx, func: 1, ctx-param: 0}
  ChainedMW.DoWithSettings: {kind: run-in-tx, func: 2, ctx-param: 0}
