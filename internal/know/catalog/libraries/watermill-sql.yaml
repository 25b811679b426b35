library: watermill-sql
modules:
  - github.com/ThreeDotsLabs/watermill-sql/v4
  - github.com/ThreeDotsLabs/watermill-sql/v3
  - github.com/ThreeDotsLabs/watermill-sql/v2
  - github.com/ThreeDotsLabs/watermill-sql
packages:
  - github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql
  - github.com/ThreeDotsLabs/watermill-sql/v3/pkg/sql
  - github.com/ThreeDotsLabs/watermill-sql/v2/pkg/sql
  - github.com/ThreeDotsLabs/watermill-sql/pkg/sql
broker: sql
types:
  Publisher: {class: producer}
  ContextExecutor: {class: either}
  Beginner: {class: pool}
  Tx: {class: tx, only: [github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql]}
  StdSQLTx: {class: tx, only: [github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql]}
  PgxTx: {class: tx, only: [github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql]}
functions:
  # An outbox when the executor is the transaction of the change.
  NewPublisher: {kind: outbox-publisher, handle: 0}
  NewDelayedPostgreSQLPublisher: {kind: outbox-publisher, handle: 0, only: [github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql]}
  NewDelayedMySQLPublisher: {kind: outbox-publisher, handle: 0, only: [github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql]}
  Publisher.Publish: {kind: outbox-write, topic: 0, payload: 1}
  Subscriber.Subscribe: {kind: receive, topic: 1, ack: explicit, on-error: redeliver}
  # The transaction in which the subscriber acks the delivery.
  TxFromContext: {kind: bind, handle: 0}
  TxFromStdSQL: {kind: bind, handle: 0, only: [github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql]}
  TxFromPgx: {kind: bind, handle: 0, only: [github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql]}
  BeginnerFromStdSQL: {kind: bind, handle: 0, only: [github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql]}
  BeginnerFromPgx: {kind: bind, handle: 0, only: [github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql]}
  Beginner.BeginTx: {kind: begin}
  Tx.Commit: {kind: commit, only: [github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql]}
  Tx.Rollback: {kind: rollback, only: [github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql]}
  PgxTx.Commit: {kind: commit, only: [github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql]}
  PgxTx.Rollback: {kind: rollback, only: [github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql]}
  ContextExecutor.ExecContext: {kind: sql, sql: 1}
  ContextExecutor.QueryContext: {kind: sql, sql: 1}
  ContextExecutor.QueryRowContext: {kind: sql, sql: 1, except: [github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql]}
