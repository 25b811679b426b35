package example

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

func TestFor(t *testing.T) {
	writes := func(library string) [][]finding.Call { return [][]finding.Call{{{}, {Store: library}}} }
	check := func(c finding.DuplicateCheck) finding.Finding {
		return finding.Finding{Category: category.CheckOutsideTx, Chains: writes("pgx"), Check: &c}
	}
	status := &finding.Overwrite{Column: "status"}
	for name, test := range map[string]struct {
		f    finding.Finding
		code string // a part of the example, or "" for none
	}{
		"outbox":           {finding.Finding{Category: category.DualWrite, Store: "sqlx"}, "outbox.Enqueue"},
		"job queue":        {finding.Finding{Category: category.DualWrite, Store: "sqlx", IsDatabaseJob: true}, ""},
		"no scaffold":      {finding.Finding{Category: category.DualWrite, Store: "ent"}, ""},
		"unknown store":    {finding.Finding{Category: category.DualWrite}, ""},
		"GORM":             {finding.Finding{Category: category.NoDedupe, Chains: writes("gorm")}, "clause.OnConflict"},
		"MongoDB":          {finding.Finding{Category: category.NoDedupe, Chains: writes("mongo-driver")}, "IsDuplicateKeyError"},
		"Cassandra":        {finding.Finding{Category: category.NoDedupe, Chains: writes("gocql")}, ""},
		"second row":       {finding.Finding{Category: category.NoDedupe, Chains: writes("pgx"), AddsRow: true}, "ON CONFLICT (id)"},
		"record":           {check(finding.DuplicateCheck{StoredEffect: true}), "INSERT INTO inbox"},
		"status as record": {check(finding.DuplicateCheck{StoredEffect: true, Record: finding.Status}), "AND done = FALSE"},
		"ignored claim":    {finding.Finding{Category: category.ClaimIgnored, Chains: writes("pgx")}, "RowsAffected"},
		"relay":            {finding.Finding{Category: category.MarkBeforeConfirm, Store: "pgx", RelaysToJetStream: true}, "FOR UPDATE"},
		"relay to Kafka":   {finding.Finding{Category: category.MarkBeforeConfirm, Store: "pgx"}, ""},
		"job worker":       {finding.Finding{Category: category.MarkBeforeConfirm, Chains: writes("pgx")}, ""},
		"mail":             {check(finding.DuplicateCheck{}), ""},
		"version":          {finding.Finding{Category: category.Unguarded, Chains: writes("pgx"), Overwrite: status, OrderedBy: "V"}, "version < $3"},
		"no version":       {finding.Finding{Category: category.Unguarded, Chains: writes("pgx"), Overwrite: status}, "status = ANY"},
		"Redis list":       {finding.Finding{Category: category.AutoAck, AckStyle: finding.AckByList}, "BLMove"},
		"another broker":   {finding.Finding{Category: category.AutoAck, Chains: writes("pgx")}, ""},
		"another cause":    {finding.Finding{Category: category.OnFailure, AckStyle: finding.AckByResult, Remedy: "set an option"}, ""},
	} {
		if e, ok := For(&test.f); ok != (test.code != "") || !strings.Contains(e.Code, test.code) {
			t.Errorf("%s: got %t and %q, want %q", name, ok, e.Code, test.code)
		}
	}
}
