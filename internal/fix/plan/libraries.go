package plan

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// This file holds what a plan must know of the user's libraries and databases.

// The names in the catalog of the libraries whose calls a plan rewrites.
const (
	gorm  = "gorm"
	bun   = "bun"
	mongo = "mongo-driver"
)

// usesSQL reports whether op runs an SQL statement.
func usesSQL(op *facts.Operation) bool {
	return op.Kind != facts.KeyWrite && !op.IsIndex() && (catalog.TraitsOf(op.Library).IsSQL || op.SQL() != "")
}

// usesRedis reports whether op runs a command of Redis, which joins no transaction of a database.
func usesRedis(op *facts.Operation) bool {
	entry := op.Call.Node.Entry
	return entry != nil && entry.Broker == catalog.RedisBroker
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
	return catalog.TraitsOf(op.Library).IsSQL && len(facts.Databases(p.pkg.Module)) > 0
}

// isMySQL reports whether the module uses MySQL, and nothing shows that op runs on another database.
func (p *planner) isMySQL(op *facts.Operation) bool {
	if sign, _ := sqltext.Placeholders(op.SQL()); sign == "$" || op.Library == "pgx" || !usesSQL(op) {
		return false
	}
	return slices.Contains(facts.Databases(p.pkg.Module), "mysql")
}

// hasOnConflict reports whether the database of op may have that clause, as PostgreSQL and SQLite do.
func (p *planner) hasOnConflict(op *facts.Operation) bool {
	sign, _ := sqltext.Placeholders(op.SQL())
	isOtherDatabase := sign != "" && sign != "$" && len(facts.Databases(p.pkg.Module)) == 0 // such as SQL Server or Firebird
	return !isOtherDatabase && !p.isMySQL(op)
}
