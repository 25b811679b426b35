package plan

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// This file holds what a plan must know of the user's libraries and databases.

// A library says how to spell the parts of a repair. The zero value stands for one that is not listed.
type library struct {
	// driver is the value for scaffold's -driver flag.
	driver string
	// noRow tests that a write has matched nothing.
	noRow string
	// recipe is set for a store without SQL, and names its outbox among the recipes.
	recipe string
	// transaction is set for a store without SQL, and says how it makes several writes atomic.
	transaction string
	// confirm is set for a broker, and names what it takes to wait for it.
	confirm string
}

// The names in the catalog of the libraries whose calls a plan rewrites.
const (
	gorm  = "gorm"
	bun   = "bun"
	mongo = "mongo-driver"
)

var dynamo = library{
	noRow:       "the error is a ConditionalCheckFailedException",
	recipe:      "DynamoDB",
	transaction: "In DynamoDB, a transaction is one call of TransactWriteItems, with at most 100 items.",
}

var libraries = map[string]library{
	"database/sql": {driver: "sql", noRow: "RowsAffected() is 0"},
	"sqlx":         {driver: "sqlx", noRow: "RowsAffected() is 0"},
	"pgx":          {driver: "pgx", noRow: "RowsAffected() is 0"},
	gorm:           {driver: "gorm", noRow: "RowsAffected is 0"},
	"gorm-gen":     {driver: "gorm", noRow: "RowsAffected is 0"},
	bun:            {driver: "bun", noRow: "RowsAffected() is 0"},
	mongo: {noRow: "MatchedCount is 0", recipe: "MongoDB",
		transaction: "Use WithTransaction, which needs a replica set."},
	"dynamodb": dynamo, "guregu-dynamo": dynamo, "ddb": dynamo,
	"go-redis": {transaction: "In Redis, use one script. It has no rollback, so make all tests before the first write."},
	"amqp091":  {confirm: "a channel of its own, in confirm mode"},
	"kafka-go": {confirm: "a Writer with RequiredAcks: kafka.RequireAll, and without Async"},
	"sarama":   {confirm: "a SyncProducer with WaitForAll"},
	"nats.go":  {confirm: "JetStream, and a stream that holds the subject"},
}

// otherSQLLibraries lists the ORMs and query builders for which scaffold has no driver.
var otherSQLLibraries = []string{
	"bob", "dbresolver", "ent", "go-jet", "go-pg", "go-sqlbuilder", "go-zero", "goqu", "gorp", "pop", "scany",
	"sqlboiler", "squirrel", "upper-db", "xorm",
}

// isSQLLibrary reports whether the library with a name in the catalog is one for SQL databases.
func isSQLLibrary(name string) bool {
	return libraries[name].driver != "" || slices.Contains(otherSQLLibraries, name)
}

// usesSQL reports whether op runs an SQL statement.
func usesSQL(op *facts.Operation) bool {
	return op.Kind != facts.KeyWrite && !op.IsIndex() && (isSQLLibrary(op.Library) || op.SQL() != "")
}

// gormV2 is the package of today's gorm. The catalog gives the same name to github.com/jinzhu/gorm,
// which has no Clauses and no Select("*") for updates.
const gormV2 = "gorm.io/gorm"

// callsGormV2 reports whether the statement of op is a call of a method of DB in [gormV2].
func callsGormV2(op *facts.Operation) bool {
	s, method := methodCall(op)
	return method != nil && s.Is(s.Call, gormV2, "DB", method.Sel.Name)
}

// isRelational reports whether the store of op appears to have transactions and unique indexes.
// SQL alone does not show that: ClickHouse and Cassandra have neither.
func (p *planner) isRelational(op *facts.Operation) bool {
	return isSQLLibrary(op.Library) && len(facts.Databases(p.pkg.Module)) > 0
}

// isMySQL reports whether the module uses MySQL, and nothing shows that op runs on another database.
func (p *planner) isMySQL(op *facts.Operation) bool {
	if sign, _ := sqltext.Placeholders(op.SQL()); sign == "$" || op.Library == "pgx" || !usesSQL(op) {
		return false
	}
	return slices.Contains(facts.Databases(p.pkg.Module), "mysql")
}
