package example

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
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
		"outbox":                 {finding.Finding{Category: category.DualWrite, Store: "sqlx"}, "outbox.Enqueue"},
		"job queue":              {finding.Finding{Category: category.DualWrite, Store: "sqlx", IsDatabaseJob: true}, ""},
		"no scaffold":            {finding.Finding{Category: category.DualWrite, Store: "ent"}, ""},
		"unknown store":          {finding.Finding{Category: category.DualWrite}, ""},
		"GORM":                   {finding.Finding{Category: category.NoDedupe, Chains: writes("gorm")}, "clause.OnConflict"},
		"MongoDB":                {finding.Finding{Category: category.NoDedupe, Chains: writes("mongo-driver")}, "IsDuplicateKeyError"},
		"Cassandra":              {finding.Finding{Category: category.NoDedupe, Chains: writes("gocql")}, ""},
		"second row":             {finding.Finding{Category: category.NoDedupe, Chains: writes("pgx"), AddsRow: true}, "ON CONFLICT (id)"},
		"record":                 {check(finding.DuplicateCheck{StoredEffect: true}), "INSERT INTO inbox"},
		"status as record":       {check(finding.DuplicateCheck{StoredEffect: true, Record: finding.Status}), "AND done = FALSE"},
		"ignored claim":          {finding.Finding{Category: category.ClaimIgnored, Chains: writes("pgx")}, "RowsAffected"},
		"relay":                  {finding.Finding{Category: category.MarkBeforeConfirm, Store: "pgx", RelaysToJetStream: true}, "FOR UPDATE"},
		"relay to Kafka":         {finding.Finding{Category: category.MarkBeforeConfirm, Store: "pgx"}, ""},
		"job worker":             {finding.Finding{Category: category.MarkBeforeConfirm, Chains: writes("pgx")}, ""},
		"mail":                   {check(finding.DuplicateCheck{}), ""},
		"version":                {finding.Finding{Category: category.Unguarded, Chains: writes("pgx"), Overwrite: status, OrderedBy: "V"}, "version < $3"},
		"no version":             {finding.Finding{Category: category.Unguarded, Chains: writes("pgx"), Overwrite: status}, "status = ANY"},
		"Redis list":             {finding.Finding{Category: category.AutoAck, AckStyle: finding.AckByRightPop}, "BLMove"},
		"its other end":          {finding.Finding{Category: category.AutoAck, AckStyle: finding.AckByLeftPop}, `"LEFT", "RIGHT", 0)`},
		"upsert":                 {finding.Finding{Category: category.Unguarded, Chains: writes("pgx"), Upserts: true}, "WHERE hauls.version < EXCLUDED.version"},
		"upsert of a state":      {finding.Finding{Category: category.Unguarded, Chains: writes("pgx"), Overwrite: status, Upserts: true}, "INSERT INTO dockets"},
		"upsert of a time":       {finding.Finding{Category: category.ArrivalTime, Chains: writes("pgx"), Upserts: true}, "INSERT INTO thermostats"},
		"webhook":                {finding.Finding{Category: category.OnFailure, AckStyle: finding.AckByResponse}, "try again later"},
		"no retry by the sender": {finding.Finding{Category: category.OnFailure, AckStyle: finding.AckByResponse, Sender: &catalog.Sender{Retries: catalog.RetriesOnRequest}}, ""},
		"another broker":         {finding.Finding{Category: category.AutoAck, Chains: writes("pgx")}, ""},
		"another cause":          {finding.Finding{Category: category.OnFailure, AckStyle: finding.AckByResult, Remedy: "set an option"}, ""},
	} {
		if e, ok := For(&test.f, importing("github.com/redis/go-redis/v9")); ok != (test.code != "") || !strings.Contains(e.Code, test.code) {
			t.Errorf("%s: got %t and %q, want %q", name, ok, e.Code, test.code)
		}
	}
}

func importing(path string, databases ...string) Module {
	return Module{func(prefix string) bool { return strings.HasPrefix(path, prefix) }, databases}
}

func TestOtherClientsGetNoCode(t *testing.T) {
	claim := func(library string) finding.Finding {
		return finding.Finding{Category: category.NoDedupe, Store: library}
	}
	ack := func(style finding.AckStyle) finding.Finding {
		return finding.Finding{Category: category.BeforeEffect, AckStyle: style}
	}
	for name, test := range map[string]struct {
		f          finding.Finding
		own, other Module
	}{
		"MySQL":              {claim("database/sql"), importing("", "postgres", "sqlite"), importing("", "mysql")},
		"GORM on MySQL":      {claim("gorm"), importing("gorm.io/gorm", "postgres"), importing("gorm.io/gorm", "mysql")},
		"GORM 1":             {claim("gorm"), importing("gorm.io/gorm"), importing("github.com/jinzhu/gorm")},
		"MongoDB's driver 1": {claim("mongo-driver"), importing("go.mongodb.org/mongo-driver/v2/mongo"), importing("go.mongodb.org/mongo-driver/mongo")},
		"AMQP 1.0":           {ack(finding.AckByAMQP), importing("github.com/streadway/amqp"), importing("github.com/Azure/go-amqp")},
		"NATS Streaming":     {ack(finding.AckByJetStream), importing("github.com/nats-io/nats.go"), importing("github.com/nats-io/stan.go")},
		"go-redis 7":         {ack(finding.AckByRightPop), importing("github.com/go-redis/redis/v8"), importing("github.com/go-redis/redis/v7")},
	} {
		if _, ok := For(&test.f, test.own); !ok {
			t.Errorf("%s: the example's own client gets none", name)
		}
		if e, ok := For(&test.f, test.other); ok {
			t.Errorf("%s gets\n%s", name, e.Code)
		}
	}
}
