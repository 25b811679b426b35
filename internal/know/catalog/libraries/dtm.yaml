library: dtm
modules: [github.com/dtm-labs/client]
packages: [github.com/dtm-labs/client/dtmcli, github.com/dtm-labs/client/dtmgrpc]
broker: dtm
functions:
  # A two-phase message: dtm asks the database for the barrier row and submits
  # by itself when the caller crashes after the commit.
  Msg.DoAndSubmitDB: {kind: run-in-tx, func: 2, tx-param: 0, only: [github.com/dtm-labs/client/dtmcli]}
  Msg.DoAndSubmit: {kind: ignore, only: [github.com/dtm-labs/client/dtmcli]}
  Msg.Prepare: {kind: ignore, only: [github.com/dtm-labs/client/dtmcli]}
  Msg.Submit: {kind: publish, confirm: sync, only: [github.com/dtm-labs/client/dtmcli]}
  Saga.Submit: {kind: publish, confirm: sync, only: [github.com/dtm-labs/client/dtmcli]}
  # The barrier row makes the function run once for each branch.
  BranchBarrier.Call: {kind: run-in-tx, handle: 0, func: 1, tx-param: 0, only: [github.com/dtm-labs/client/dtmcli]}
  BranchBarrier.CallWithDB: {kind: run-in-tx, handle: 0, func: 1, tx-param: 0, only: [github.com/dtm-labs/client/dtmcli]}
  MsgGrpc.DoAndSubmitDB: {kind: run-in-tx, func: 2, tx-param: 0, only: [github.com/dtm-labs/client/dtmgrpc]}
  MsgGrpc.DoAndSubmit: {kind: ignore, only: [github.com/dtm-labs/client/dtmgrpc]}
  MsgGrpc.Prepare: {kind: ignore, only: [github.com/dtm-labs/client/dtmgrpc]}
  MsgGrpc.Submit: {kind: publish, confirm: sync, only: [github.com/dtm-labs/client/dtmgrpc]}
  SagaGrpc.Submit: {kind: publish, confirm: sync, only: [github.com/dtm-labs/client/dtmgrpc]}
