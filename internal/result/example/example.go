// Package example chooses the worked example that a plan prints.
//
// Each example is an excerpt of a program in test/proof/examples, which the tests run against real
// servers. "make docs" copies the excerpts here. Readers follow an example even where it does not
// fit, so a finding gets none if its store, broker or cause is not that of a program.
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

// For returns the example for f, if one fits.
func For(f *finding.Finding) (Example, bool) {
	e, ok := examples()[nameFor(f)]
	return e, ok
}

// titles holds the title of each excerpt, whose name is that of a repair and a variant.
var titles = map[string]string{
	"outbox/sql":    "For example, with database/sql and the package that `deliverylint scaffold outbox` writes:",
	"outbox/gorm":   "For example, with GORM and the package that `deliverylint scaffold outbox -driver gorm` writes:",
	"outbox/mongo":  "For example, with a copy of https://github.com/deliverylint/deliverylint/blob/main/recipes/mongooutbox/outbox.go:",
	"relay/sql":     "For example, with database/sql and JetStream:",
	"claim/sql":     "For example, with database/sql:",
	"claim/gorm":    "For example, with GORM:",
	"claim/mongo":   "For example, with MongoDB:",
	"condition/sql": "For example, with database/sql:",
	"key/sql":       "For example, with database/sql:",
	"version/sql":   "For example, with database/sql and a message that carries a version:",
	"version/gorm":  "For example, with GORM and a message that carries a version:",
	"version/mongo": "For example, with MongoDB and a message that carries a version:",
	"states/sql":    "For example, with database/sql, if the message has no version to compare and no state recurs:",
	"time/sql":      "For example, with database/sql:",
	"ack/amqp":      "For example, with RabbitMQ:",
	"ack/jetstream": "For example, with JetStream:",
	"ack/offset":    "For example, with franz-go:",
	"ack/result":    "For example, in a handler that acknowledges by returning nil:",
	"ack/response":  "For example, with net/http and a sender that retries:",
	"ack/list":      "For example, with go-redis and a second list:",
}

//go:embed excerpts.txtar
var excerpts []byte

var examples = sync.OnceValue(func() map[string]Example {
	byName := map[string]Example{}
	for _, f := range txtar.Parse(excerpts).Files {
		byName[f.Name] = Example{titles[f.Name], strings.TrimSuffix(string(f.Data), "\n")}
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
		return "ack/" + string(f.AckStyle)
	case category.BeforeEffect, category.OutOfOrder:
		return "ack/" + string(f.AckStyle)
	}
	library := storeOf(f)
	return repairFor(f, library) + "/" + variantFor(library)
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
			return "states"
		}
		return "version"
	case category.ArrivalTime:
		return "time"
	}
	return ""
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
