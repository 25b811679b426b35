# What is true of a library as a whole, by the name in its catalog files. traits.go defines the keys.

# SQL drivers, ORMs and query builders.
database/sql: {sql: true, driver: sql}
sqlx: {sql: true, driver: sqlx}
pgx: {sql: true, driver: pgx}
gorm: {sql: true, driver: gorm, struct-tag: gorm}
gorm-gen: {sql: true, driver: gorm, struct-tag: gorm}
bun: {sql: true, driver: bun, struct-tag: bun}
bob: {sql: true}
dbresolver: {sql: true}
ent: {sql: true}
go-jet: {sql: true}
go-pg: {sql: true, struct-tag: pg}
go-sqlbuilder: {sql: true}
go-zero: {sql: true}
goqu: {sql: true}
gorp: {sql: true}
pop: {sql: true}
scany: {sql: true}
sqlboiler: {sql: true}
sqlboiler-models: {struct-tag: boil}
squirrel: {sql: true}
upper-db: {sql: true}
xorm: {sql: true, struct-tag: xorm}

# Other stores.
mongo-driver: {recipe: MongoDB, struct-tag: bson}
dynamodb guregu-dynamo ddb: {recipe: DynamoDB}
go-redis go-redis-v7 go-zero-redis redigo rueidis valkey-go: {redis: true}
