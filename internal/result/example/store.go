package example

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file chooses the store half, whose name is REPAIR/DRIVER-DATABASE.

// A store is the client of a write, and the databases that it may go to.
type store struct {
	// library names the client for the reader.
	library string
	// driver names the programs for that client or its like, or is "".
	driver string
	// scaffoldDriver is the value of -driver, or "" if scaffold cannot use the client's transactions.
	scaffoldDriver string
	databases      []string
}

var (
	sqlDatabases   = []string{"postgres", "mysql", "sqlite"}
	databaseTitles = map[string]string{"postgres": "PostgreSQL", "mysql": "MySQL", "sqlite": "SQLite", "mongodb": "MongoDB"}
	driverTitles   = map[string]string{
		"sql": "database/sql", "pgx": "pgx", "gorm": "GORM", "mongo": "version 1 of MongoDB's driver", "mongo2": "version 2 of MongoDB's driver",
	}
)

func storeOf(write finding.Call, s Service) store {
	switch write.StorePackage { // these have the name of another version, but not its API
	case "github.com/jinzhu/gorm":
		return store{library: "GORM 1"}
	case "github.com/jackc/pgx":
		return store{library: "pgx 3"}
	case "go.mongodb.org/mongo-driver/mongo":
		return store{write.Store, "mongo", "mongo", []string{"mongodb"}}
	case "go.mongodb.org/mongo-driver/v2/mongo":
		return store{write.Store, "mongo2", "mongo2", []string{"mongodb"}}
	}
	switch traits := catalog.TraitsOf(write.Store); {
	case traits.Driver == "pgx":
		return store{write.Store, "pgx", "pgx", []string{"postgres"}}
	case traits.Driver == "gorm":
		return store{write.Store, "gorm", "gorm", s.Databases}
	case traits.Driver == "sql" && s.WritesWithSqlx:
		return store{write.Store, "sql", "sqlx", s.Databases}
	case traits.IsSQL:
		return store{write.Store, "sql", traits.Driver, s.Databases}
	}
	return store{library: write.Store}
}

func (st store) isMongo() bool { return slices.Contains(st.databases, "mongodb") }

// hasOnlyKnownDatabases reports whether there are programs for each database that st may go to.
func (st store) hasOnlyKnownDatabases() bool {
	return !slices.ContainsFunc(st.databases, func(db string) bool { return databaseTitles[db] == "" })
}

// suitsScaffold reports whether scaffold writes code for the client and each database of st.
func (st store) suitsScaffold() bool {
	isBunOnMySQL := st.scaffoldDriver == "bun" && slices.Contains(st.databases, "mysql")
	return st.scaffoldDriver != "" && st.hasOnlyKnownDatabases() && !isBunOnMySQL
}

func (st store) name(r repair, database string) string {
	return string(r) + "/" + st.driver + "-" + database
}

// excerpt returns the code for r if it is the same for each database that st may go to.
func (st store) excerpt(r repair) (code string, ok bool) {
	if r == newOutbox && !st.suitsNewOutbox() {
		return "", false
	}
	databases := st.databases
	if len(databases) == 0 {
		databases = sqlDatabases
	}
	all := slices.Compact(slicex.Map(databases, func(db string) string { return excerpts()[st.name(r, db)] }))
	return all[0], len(all) == 1 && all[0] != ""
}

// suitsNewOutbox reports whether the example's transaction is that of st, and its command has one value for -db.
func (st store) suitsNewOutbox() bool {
	return len(st.databases) == 1 && st.hasTransactionOfExamples()
}

// hasTransactionOfExamples reports whether st begins a transaction as the programs for its driver do.
func (st store) hasTransactionOfExamples() bool {
	return st.scaffoldDriver == st.driver || st.scaffoldDriver == "sqlx"
}

// suitsOutboxFor reports whether st can use an outbox that was generated for a driver, which is "" for MongoDB.
func (st store) suitsOutboxFor(driver string) bool {
	if st.isMongo() {
		return driver == ""
	}
	return driver == st.scaffoldDriver
}

// title names the client and the database of an excerpt that fits st.
func (st store) title() string {
	if st.isMongo() || len(st.databases) == 0 {
		return driverTitles[st.driver]
	}
	return driverTitles[st.driver] + " and " + st.databaseNames()
}

func (st store) databaseNames() string {
	return strings.Join(slicex.Map(st.databases, func(db string) string { return cmp.Or(databaseTitles[db], db) }), " or ")
}

// flags returns those of scaffold that select st. They lack -db unless the database is known.
func (st store) flags() []string {
	if len(st.databases) != 1 {
		return []string{"-driver", st.scaffoldDriver}
	}
	return []string{"-db", st.databases[0], "-driver", st.scaffoldDriver}
}

func (st store) outboxFlags(b broker) []string {
	if st.isMongo() {
		return st.flags()
	}
	return append(st.flags(), "-broker", b.name)
}
