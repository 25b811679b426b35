# Tools that change the schema: their writes tell of no change of state, and
# their bodies are not read.
library: migrations
modules: [github.com/pressly/goose, github.com/pressly/goose/v3, github.com/golang-migrate/migrate, github.com/golang-migrate/migrate/v4, github.com/rubenv/sql-migrate, github.com/jackc/tern, github.com/jackc/tern/v2, ariga.io/atlas]
packages: [github.com/pressly/goose/v3]
functions:
  Up: {kind: ignore}
  UpContext: {kind: ignore}
