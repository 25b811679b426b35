// Package example chooses the worked example that a plan prints.
//
// Each example is an excerpt of a program in test/proof/examples, which the tests run against real
// servers. "make docs" copies the excerpts here. Readers follow an example even where it does not
// fit, so a finding gets none if its store, broker, client or cause is not that of a program.
package example

import (
	_ "embed"
	"slices"
	"strings"
	"sync"

	"golang.org/x/tools/txtar"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// An Example is correct code of another service.
type Example struct {
	// Title is the sentence above the code, and ends with a colon.
	Title string
	// Code is indented with tabs, and has no final newline.
	Code string
}

// A Module describes the code that a finding is in.
type Module struct {
	// Imports reports whether it imports a package whose path has the given prefix.
	Imports func(prefix string) bool
	// Databases names the SQL databases whose drivers it imports, such as "postgres".
	Databases []string
}

// For returns the example for f, if one fits.
func For(f *finding.Finding, m Module) (Example, bool) {
	name := nameFor(f)
	program, ok := programs[name]
	if !ok || slices.ContainsFunc(program.needs, func(suits need) bool { return !suits(m) }) {
		return Example{}, false
	}
	return Example{program.title, code()[name]}, true
}

// A program describes an excerpt.
type program struct {
	title string
	needs []need
}

func with(what string, needs ...need) program { return program{"For example, " + what + ":", needs} }

// programs describes each excerpt, whose name is that of a repair and a variant.
var programs = map[string]program{
	"outbox/sql":    with("with database/sql and the package that `deliverylint scaffold outbox` writes"),
	"outbox/gorm":   with("with GORM and the package that `deliverylint scaffold outbox -driver gorm` writes", gorm2),
	"outbox/mongo":  with("with a copy of https://github.com/deliverylint/deliverylint/blob/main/recipes/mongooutbox/outbox.go", mongo2),
	"relay/sql":     with("with database/sql, PostgreSQL and JetStream", postgres),
	"claim/sql":     with("with database/sql and PostgreSQL", postgres),
	"claim/gorm":    with("with GORM and PostgreSQL", gorm2, postgres),
	"claim/mongo":   with("with MongoDB", mongo2),
	"condition/sql": with("with database/sql and PostgreSQL", postgres),
	"key/sql":       with("with database/sql and PostgreSQL", postgres),

	"version/sql":   with("with database/sql, PostgreSQL and a message that carries a version", postgres),
	"version/gorm":  with("with GORM and a message that carries a version", gorm2),
	"version/mongo": with("with MongoDB and a message that carries a version", mongo2),
	"states/sql":    with("with database/sql and PostgreSQL, if the message has no version to compare and no state recurs", postgres),
	"time/sql":      with("with database/sql and PostgreSQL", postgres),

	"version-upsert/sql":   with("with database/sql, PostgreSQL and a message that carries a version", postgres),
	"version-upsert/gorm":  with("with GORM, PostgreSQL and a message that carries a version", gorm2, postgres),
	"version-upsert/mongo": with("with MongoDB and a message that carries a version", mongo2),
	"states-upsert/sql":    with("with database/sql and PostgreSQL, if the message has no version to compare and no state recurs", postgres),
	"time-upsert/sql":      with("with database/sql and PostgreSQL", postgres),

	"ack/amqp":      with("with RabbitMQ", amqp091),
	"ack/jetstream": with("with JetStream", jetStream),
	"ack/offset":    with("with franz-go"),
	"ack/result":    with("in a handler that acknowledges by returning nil"),
	"ack/response":  with("with net/http and a sender that retries"),
	"ack/right-pop": with("with go-redis and a second list", goRedis),
	"ack/left-pop":  with("with go-redis and a second list", goRedis),
}

// A need reports whether a module has the client or server that an example was written for. A module
// that also has its namesake gets no example, since a finding does not say which of the two it is about.
type need func(Module) bool

// postgres accepts a module without a driver too, since the title names the database.
func postgres(m Module) bool {
	return len(m.Databases) == 0 || slices.Contains(m.Databases, "postgres")
}

func gorm2(m Module) bool { return !m.Imports("github.com/jinzhu/gorm") }

func mongo2(m Module) bool { return !m.Imports("go.mongodb.org/mongo-driver/mongo") }

// amqp091 excludes AMQP 1.0, which is another protocol.
func amqp091(m Module) bool { return !m.Imports("github.com/Azure/go-amqp") }

// jetStream excludes NATS Streaming, which has no negative acknowledgement.
func jetStream(m Module) bool { return !m.Imports("github.com/nats-io/stan.go") }

// goRedis requires a version that has LMove.
func goRedis(m Module) bool {
	return m.Imports("github.com/redis/go-redis/v9") || m.Imports("github.com/go-redis/redis/v8")
}

//go:embed excerpts.txtar
var excerpts []byte

// code holds the excerpts by name.
var code = sync.OnceValue(func() map[string]string {
	byName := map[string]string{}
	for _, f := range txtar.Parse(excerpts).Files {
		byName[f.Name] = strings.TrimSuffix(string(f.Data), "\n")
	}
	return byName
})

// nameFor returns the name that an excerpt for f would have. There may be no such excerpt.
func nameFor(f *finding.Finding) string {
	switch f.Category {
	case category.AutoAck, category.OnFailure, category.GivenUp:
		if f.Remedy != "" { // the cause is an option or another step, which the example would not show
			return ""
		}
		return ackFor(f)
	case category.BeforeEffect, category.OutOfOrder:
		return ackFor(f)
	}
	library := storeOf(f)
	return repairFor(f, library) + "/" + variantFor(library)
}

// ackFor returns the name of the excerpt that leaves a failed message to a redelivery.
func ackFor(f *finding.Finding) string {
	if f.Sender != nil && f.Sender.Retries == catalog.RetriesOnRequest { // an error status brings nothing back
		return ""
	}
	return "ack/" + string(f.AckStyle)
}

// repairFor names the repair in the database that fits f, or returns "".
func repairFor(f *finding.Finding, library string) string {
	isPlainSQL := variantFor(library) == "sql"
	switch f.Category {
	case category.AfterCommit, category.DualWrite, category.InsideTx, category.BeforeWrite:
		switch {
		case f.IsDatabaseJob: // its queue can join the transaction
			return ""
		case isPlainSQL && catalog.TraitsOf(library).Driver == "": // scaffold cannot use its transactions
			return ""
		}
		return "outbox"
	case category.MarkBeforeConfirm:
		if f.RelaysToJetStream { // each broker confirms in its own way
			return "relay"
		}
	case category.NoDedupe:
		switch {
		case f.Retried, f.Remedy != "": // no redelivery repeats the write, or the producer must change
			return ""
		case f.AddsRow && isPlainSQL: // the row can be its own record
			return "key"
		}
		return "claim"
	case category.UnstableKey:
		if !f.Retried && f.Remedy == "" {
			return "key"
		}
	case category.CheckOutsideTx, category.RecordOutsideTx, category.MarkBeforeEffect, category.VolatileStore:
		return repairOfCheck(f.Check)
	case category.ClaimIgnored:
		if f.Check == nil && f.Remedy == "" { // the result of an insert is not tested
			return "claim"
		}
		return repairOfCheck(f.Check)
	case category.Unguarded, category.Unvalidated:
		switch {
		case f.InMemory:
			return ""
		case isPlainSQL && hasOnlyStates(f):
			return guardFor(f, "states")
		}
		return guardFor(f, "version")
	case category.ArrivalTime:
		return guardFor(f, "time")
	}
	return ""
}

// guardFor names the repair that adds a guard to the write of f. An update cannot replace an upsert.
func guardFor(f *finding.Finding, guard string) string {
	if f.Upserts {
		return guard + "-upsert"
	}
	return guard
}

// hasOnlyStates reports whether f overwrites the stage of a life cycle, and no version was seen.
func hasOnlyStates(f *finding.Finding) bool {
	write := f.Overwrite
	return f.OrderedBy == "" && write != nil && write.HoldsStates() && !slices.ContainsFunc(write.Copied, heuristic.VersionColumn.Matches)
}

// repairOfCheck names the repair that keeps the kind of record that a duplicate check has, or returns "".
func repairOfCheck(check *finding.DuplicateCheck) string {
	switch {
	case check == nil, check.IsOutsideDatabase(), check.Record == finding.StoredMessage:
		return ""
	case check.Record == finding.Status, check.Record == finding.Outcome:
		return "condition"
	}
	return "claim"
}

// storeOf returns the library of the last write on the chains of f, which is that of the work, or "".
func storeOf(f *finding.Finding) string {
	if f.Store != "" {
		return f.Store
	}
	for _, call := range slices.Backward(slices.Concat(f.Chains...)) {
		if call.Store != "" {
			return call.Store
		}
	}
	return ""
}

// variantFor names the programs that are written for a library or its like, or returns "".
func variantFor(library string) string {
	switch traits := catalog.TraitsOf(library); {
	case traits.StructTag == "gorm":
		return "gorm"
	case traits.StructTag == "bson":
		return "mongo"
	case traits.IsSQL:
		return "sql"
	}
	return ""
}
