# The error with which a database library reports a missing row, by a prefix of its import paths.
# finders are the methods that return it, besides the single-row-readers of lists.yaml.
database/sql: {error: database/sql.ErrNoRows}
github.com/jmoiron/sqlx: {error: database/sql.ErrNoRows}
github.com/uptrace/bun: {error: database/sql.ErrNoRows, finders: [Scan]}
github.com/jackc/pgx/v4: {error: github.com/jackc/pgx/v4.ErrNoRows}
github.com/jackc/pgx/v5: {error: github.com/jackc/pgx/v5.ErrNoRows}
gorm.io/gorm: {error: gorm.io/gorm.ErrRecordNotFound, finders: [First, Last, Take]}
go.mongodb.org/mongo-driver/mongo: {error: go.mongodb.org/mongo-driver/mongo.ErrNoDocuments}
go.mongodb.org/mongo-driver/v2/mongo: {error: go.mongodb.org/mongo-driver/v2/mongo.ErrNoDocuments}
