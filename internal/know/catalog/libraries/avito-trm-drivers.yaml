# A getter returns the context's transaction, or the pool where there is none.
library: avito-trm
modules:
  - github.com/avito-tech/go-transaction-manager
  - github.com/avito-tech/go-transaction-manager/drivers/sql/v2
  - github.com/avito-tech/go-transaction-manager/drivers/sqlx/v2
  - github.com/avito-tech/go-transaction-manager/drivers/gorm/v2
  - github.com/avito-tech/go-transaction-manager/drivers/pgxv4/v2
  - github.com/avito-tech/go-transaction-manager/drivers/pgxv5/v2
  - github.com/avito-tech/go-transaction-manager/drivers/mongo/v2
packages:
  - github.com/avito-tech/go-transaction-manager/sql
  - github.com/avito-tech/go-transaction-manager/sqlx
  - github.com/avito-tech/go-transaction-manager/gorm
  - github.com/avito-tech/go-transaction-manager/pgxv4
  - github.com/avito-tech/go-transaction-manager/pgxv5
  - github.com/avito-tech/go-transaction-manager/mongo
  - github.com/avito-tech/go-transaction-manager/drivers/sql/v2
  - github.com/avito-tech/go-transaction-manager/drivers/sqlx/v2
  - github.com/avito-tech/go-transaction-manager/drivers/gorm/v2
  - github.com/avito-tech/go-transaction-manager/drivers/pgxv4/v2
  - github.com/avito-tech/go-transaction-manager/drivers/pgxv5/v2
  - github.com/avito-tech/go-transaction-manager/drivers/mongo/v2
functions:
  CtxGetter.DefaultTrOrDB: {kind: bind, handle: 0}
  CtxGetter.TrOrDB: {kind: bind, handle: 0}
