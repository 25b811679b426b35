// Package scaffold writes an outbox or an inbox into a module: the
// migration, what stores and publishes messages or records deliveries, and tests.
package scaffold

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Spec says what to write.
type Spec struct {
	// Kind is outbox or inbox.
	Kind string
	// DB, Driver and Broker name what the code is written for.
	DB, Driver, Broker string
	// Package is the name of the package.
	Package string
	// DBTX is the import path of package dbtx, if the code uses it.
	DBTX string
	// Owner marks the rows of an outbox, so that the relays of other services skip them.
	Owner string
	// Routes starts the type of each row that a fix in the module stores, with slashes for its dots:
	// "outbox-call:example/com/shop/" covers the packages example.com/shop and example.com/shop/orders.
	Routes string
	// Core limits an outbox to what a fix needs.
	Core bool

	// testDriver is the driver of the generated tests, or zero for the default.
	testDriver sqlDriver
	// table is the name of the table, or "" for the default.
	table string
	// isOrdered adds the relay of the core to a whole outbox.
	isOrdered bool
	// pgx4 selects version 4 of the driver pgx.
	pgx4 bool
	// oldGorm is set if the driver is a version of gorm without ErrDuplicatedKey.
	oldGorm bool
	// wasCustom is set if the module may rely on what an outbox for its own publisher accepts.
	wasCustom bool
	// client is that of the publisher, or the driver of MongoDB.
	client Client
}

// Kinds are the things that can be written.
func Kinds() []string { return []string{"outbox", "inbox"} }

// DBs are the SQL databases that code can be written for.
func DBs() []string { return []string{"postgres", "mysql", "sqlite"} }

// Drivers are what their transactions can come from.
func Drivers() []string { return []string{"sql", "pgx", "sqlx", "gorm", "bun"} }

// Brokers are what a relay can publish to.
func Brokers() []string {
	return []string{"kafka", "kafka-go", "sarama", "nats", "amqp", "watermill", "custom"}
}

// publisherFiles returns the file that holds the publisher for a broker, and that of its tests.
func publisherFiles(broker string) (source, test string) {
	name := "publisher_" + strings.ReplaceAll(broker, "-", "")
	return name + ".go", name + "_test.go"
}

// databases are those that a driver can be used with here.
func databases(driver string) []string {
	switch driver {
	case "pgx":
		return []string{"postgres"}
	case "bun":
		return []string{"postgres", "sqlite"}
	}
	return DBs()
}

// Check tells what is wrong with a spec. An inbox needs no broker: it only settles
// what the comments say.
func (s Spec) Check() error {
	if err := cmp.Or(s.checkValues(), oneOf("-db ", s.DB, DBs()), oneOf("-driver ", s.Driver, Drivers())); err != nil {
		return err
	}
	if s.Broker == "" && s.Kind == "outbox" {
		return fmt.Errorf("scaffold outbox needs -broker: %s", list(Brokers()))
	}
	if known := databases(s.Driver); !slices.Contains(known, s.DB) {
		return fmt.Errorf("scaffold: -driver %s is written for %s only, not for %s", s.Driver, list(known), s.DB)
	}
	return nil
}

// checkValues rejects unknown values. It accepts empty ones, which may yet be detected.
func (s Spec) checkValues() error {
	return cmp.Or(oneOf("", s.Kind, Kinds()), optional("-db ", s.DB, append(DBs(), MongoDB)),
		optional("-driver ", s.Driver, append(Drivers(), MongoDrivers()...)), optional("-broker ", s.Broker, Brokers()))
}

func optional(flag, value string, known []string) error {
	if value == "" {
		return nil
	}
	return oneOf(flag, value, known)
}

func oneOf(flag, value string, known []string) error {
	if slices.Contains(known, value) {
		return nil
	}
	return fmt.Errorf("scaffold: unknown %s%q (known: %s)", flag, value, strings.Join(known, ", "))
}

// list writes words as a sentence does.
func list(words []string) string {
	last := len(words) - 1
	if last < 1 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:last], ", ") + " or " + words[last]
}
