package example

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// none stands for an example without any part.
const none = "(none)"

// service describes one that imports a package, and has the given databases.
func service(path string, databases ...string) Service {
	imports := func(prefix string) bool { return strings.HasPrefix(path, prefix) }
	return Service{
		Imports:        imports,
		ProgramImports: imports,
		IsOlder:        func(string, string) bool { return false },
		Databases:      databases,
	}
}

// shown returns the example for f as one text.
func shown(f finding.Finding, s Service) string {
	parts := For(&f, s)
	if len(parts) == 0 {
		return none
	}
	var lines []string
	for _, p := range parts {
		lines = append(lines, p.Text, p.Code, strings.Join(append([]string{string(p.Scaffold)}, p.Flags...), " "))
	}
	return strings.Join(lines, "\n")
}

func writes(library, pkg string) [][]finding.Call {
	return [][]finding.Call{{{}, {Store: library, StorePackage: pkg}}}
}

func TestRepairFitsCause(t *testing.T) {
	pgx := writes("pgx", "")
	check := func(c finding.DuplicateCheck) finding.Finding {
		return finding.Finding{Category: category.CheckOutsideTx, Chains: pgx, Check: &c}
	}
	status := &finding.Overwrite{Column: "status"}
	for name, test := range map[string]struct {
		f    finding.Finding
		want string
	}{
		"outbox":                 {finding.Finding{Category: category.DualWrite, Announcement: finding.Announcement{Store: "sqlx"}}, "outbox.Enqueue"},
		"row outside":            {finding.Finding{Category: category.OutboxOutsideTx, Chains: pgx}, "INSERT INTO outbox_events"},
		"job queue":              {finding.Finding{Category: category.DualWrite, Announcement: finding.Announcement{Store: "sqlx", IsDatabaseJob: true}}, none},
		"unknown store":          {finding.Finding{Category: category.DualWrite}, none},
		"second row":             {finding.Finding{Category: category.NoDedupe, Chains: pgx, Repetition: finding.Repetition{AddsRow: true}}, "ON CONFLICT (id)"},
		"record":                 {check(finding.DuplicateCheck{StoredEffect: true}), "INSERT INTO handled_messages"},
		"status as record":       {check(finding.DuplicateCheck{StoredEffect: true, Record: finding.Status}), "AND status = 'pending'"},
		"ignored claim":          {finding.Finding{Category: category.ClaimIgnored, Chains: pgx}, "RowsAffected"},
		"relay":                  {finding.Finding{Category: category.MarkBeforeConfirm, Mark: finding.Call{Store: "pgx"}}, "FOR UPDATE"},
		"job worker":             {finding.Finding{Category: category.MarkBeforeConfirm, Chains: pgx}, none},
		"mail":                   {check(finding.DuplicateCheck{}), none},
		"version":                {finding.Finding{Category: category.Unguarded, Chains: pgx, LateWrite: finding.LateWrite{Overwrite: status, OrderedBy: "V"}}, "version < $4"},
		"time":                   {finding.Finding{Category: category.Unguarded, Chains: pgx, LateWrite: finding.LateWrite{OrderedBy: "e.OccurredAt"}}, "occurred_at < $4"},
		"no version":             {finding.Finding{Category: category.Unguarded, Chains: pgx, LateWrite: finding.LateWrite{Overwrite: status}}, "status = ANY"},
		"Redis list":             {finding.Finding{Category: category.AutoAck, AckStyle: finding.AckByRightPop}, "BLMove"},
		"its other end":          {finding.Finding{Category: category.AutoAck, AckStyle: finding.AckByLeftPop}, `"LEFT", "RIGHT", 0)`},
		"upsert":                 {finding.Finding{Category: category.Unguarded, Chains: pgx, LateWrite: finding.LateWrite{Upserts: true}}, "WHERE hauls.version < EXCLUDED.version"},
		"upsert of a state":      {finding.Finding{Category: category.Unguarded, Chains: pgx, LateWrite: finding.LateWrite{Overwrite: status, Upserts: true}}, "INSERT INTO dockets"},
		"upsert of a time":       {finding.Finding{Category: category.ArrivalTime, Chains: pgx, LateWrite: finding.LateWrite{Upserts: true}}, "INSERT INTO thermostats"},
		"webhook":                {finding.Finding{Category: category.OnFailure, AckStyle: finding.AckByResponse}, "try again later"},
		"no retry by the sender": {finding.Finding{Category: category.OnFailure, AckStyle: finding.AckByResponse, Sender: &catalog.Sender{Retries: catalog.RetriesOnRequest}}, none},
		"another broker":         {finding.Finding{Category: category.AutoAck, Chains: pgx}, none},
		"another cause":          {finding.Finding{Category: category.OnFailure, AckStyle: finding.AckByResult, Remedy: "set an option"}, none},
	} {
		if got := shown(test.f, service("github.com/redis/go-redis/v9", "postgres")); !strings.Contains(got, test.want) {
			t.Errorf("%s: want %q in\n%s", name, test.want, got)
		}
	}
}

func TestStoreHalf(t *testing.T) {
	const claim, outbox, guard = category.NoDedupe, category.DualWrite, category.Unguarded
	for _, test := range []struct {
		category, library, pkg, databases, want string
	}{
		{claim, "database/sql", "", "mysql", "refusal.Number == 1062"},
		{claim, "sqlx", "", "sqlite", "VALUES ('credits', ?)"},
		{claim, "pgx", "", "mysql postgres", "with pgx and PostgreSQL:"},
		{claim, "mongo-driver", "go.mongodb.org/mongo-driver/mongo", "postgres", "mongo.SessionContext"},
		{claim, "mongo-driver", "go.mongodb.org/mongo-driver/v2/mongo", "", "func(ctx context.Context)"},
		{claim, "gorm", "github.com/jinzhu/gorm", "postgres", none},
		{claim, "pgx", "github.com/jackc/pgx", "postgres", none},
		{claim, "gocql", "", "postgres", none},

		// With several databases, only code that is the same for all of them fits.
		{claim, "gorm", "", "postgres sqlite", "with GORM and PostgreSQL or SQLite:"},
		{claim, "gorm", "", "mysql sqlite", "This write may go to MySQL or SQLite. This generates an inbox"},
		{claim, "database/sql", "", "postgres sqlite", "if you add -db with your database:\n\ninbox -driver sql"},
		{claim, "database/sql", "", "Oracle", none},
		{claim, "database/sql", "", "", "The service's database is not known. This generates an inbox"},
		{guard, "gorm", "", "", "For example, with GORM, if"},

		{outbox, "sqlx", "", "mysql", "outbox -db mysql -driver sqlx -broker custom"},
		{outbox, "gorm", "", "sqlite", "relay, err := outbox.NewRelay(pool, pub)"},
		{outbox, "gorm", "", "mysql postgres", "if you add -db with your database:\n\noutbox -driver gorm -broker custom"},
		{outbox, "mongo-driver", "go.mongodb.org/mongo-driver/mongo", "", "outbox -db mongodb -driver mongo\n"},
		{outbox, "bun", "", "postgres", "There is no example for bun. This generates an outbox:\n\noutbox -db postgres -driver bun -broker custom"},
		{outbox, "bun", "", "mysql", none},
		{outbox, "ent", "", "postgres", none},
		{outbox, "dynamodb", "", "", "The recipe for DynamoDB"},
	} {
		f := finding.Finding{Category: test.category, Chains: writes(test.library, test.pkg)}
		if got := shown(f, service("", strings.Fields(test.databases)...)); !strings.Contains(got, test.want) {
			t.Errorf("%+v: got\n%s", test, got)
		}
	}
}

// TestBrokerHalf checks that an example names the client of the publish, and no other.
func TestBrokerHalf(t *testing.T) {
	names := []string{"NewKafka(", "NewKafkaGo(", "NewSarama(", "NewNATS(", "NewAMQP(", "NewWatermill(", "PublisherFunc("}
	old := service("", "postgres")
	old.IsOlder = func(_, version string) bool { return version != "" }
	for _, test := range []struct {
		client string
		s      Service
		want   string
	}{
		{"github.com/twmb/franz-go/pkg/kgo", service("", "postgres"), "NewKafka("},
		{"github.com/segmentio/kafka-go", service("github.com/nats-io/nats.go", "postgres"), "NewKafkaGo("},
		{"github.com/Shopify/sarama", service("", "postgres"), "NewSarama("},
		{"github.com/nats-io/nats.go", service("", "postgres"), "NewNATS("},
		{"github.com/rabbitmq/amqp091-go", service("", "postgres"), "NewAMQP("},
		{"github.com/ThreeDotsLabs/watermill/message", service("", "postgres"), "NewWatermill("},
		{"github.com/ThreeDotsLabs/watermill/message", service("github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp", "postgres"), "PublisherFunc("},
		{"github.com/rabbitmq/amqp091-go", old, "PublisherFunc("},
		{"github.com/streadway/amqp", service("", "postgres"), "PublisherFunc("},
		{"github.com/nats-io/stan.go", service("", "postgres"), "PublisherFunc("},
		{"", service("github.com/segmentio/kafka-go", "postgres"), "PublisherFunc("},
	} {
		got := shown(finding.Finding{Category: category.AfterCommit, Announcement: finding.Announcement{Store: "pgx"}, BrokerClient: test.client}, test.s)
		named := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !strings.Contains(got, name) })
		if !slices.Equal(named, []string{test.want}) {
			t.Errorf("%s: got %v, want %s", test.client, named, test.want)
		}
	}
}

// TestExistingOutbox checks that no command would replace an outbox, or add a second one.
func TestExistingOutbox(t *testing.T) {
	for outbox, want := range map[Outbox]string{
		OwnOutbox: "INSERT INTO outbox_events", GeneratedOutbox: "outbox.Enqueue", OutboxOfCalls: "do not call outbox.Enqueue", WiredOutbox: "outbox.WithTx",
	} {
		s := service("", "postgres")
		s.Outbox, s.OutboxDriver = outbox, "pgx"
		for _, library := range []string{"pgx", "bun"} {
			got := shown(finding.Finding{Rule: rulename.PublishOutsideTx, Category: category.AfterCommit, Announcement: finding.Announcement{Store: library}}, s)
			if strings.Contains(got, "-driver") || library == "pgx" && !strings.Contains(got, want) {
				t.Errorf("outbox %d with %s: want %q and no command in\n%s", outbox, library, want, got)
			}
		}
	}
}

func TestOutboxFitsTransaction(t *testing.T) {
	f, s := finding.Finding{Category: category.AfterCommit, Announcement: finding.Announcement{Store: "database/sql"}}, service("", "mysql")
	s.WritesWithSqlx = true
	if got := shown(f, s); !strings.Contains(got, "-driver sqlx") {
		t.Errorf("a write through the embedded Tx of sqlx gets\n%s", got)
	}
	s.Outbox, s.OutboxDriver = GeneratedOutbox, "gorm"
	if got := shown(f, s); !strings.Contains(got, "transactions of another client") {
		t.Errorf("beside an outbox for GORM, it gets\n%s", got)
	}
}

func TestAckFitsClient(t *testing.T) {
	for _, test := range []struct {
		style                  finding.AckStyle
		client, imported, want string
	}{
		{finding.AckByAMQP, "", "github.com/streadway/amqp", "d.Reject"},
		{finding.AckByAMQP, "", "github.com/Azure/go-amqp", none},
		{finding.AckByJetStream, "", "github.com/nats-io/nats.go", "NakWithDelay"},
		{finding.AckByJetStream, "", "github.com/nats-io/stan.go", none},
		{finding.AckByRightPop, "", "github.com/go-redis/redis/v8", "BLMove"},
		{finding.AckByRightPop, "", "github.com/go-redis/redis/v7", none},
		{finding.AckByOffset, "github.com/twmb/franz-go/pkg/kgo", "", "CommitRecords"},
		{finding.AckByOffset, "github.com/segmentio/kafka-go", "github.com/IBM/sarama", "FetchMessage"},
		{finding.AckByOffset, "", "github.com/IBM/sarama", "MarkMessage"},
		{finding.AckByOffset, "github.com/confluentinc/confluent-kafka-go/v2/kafka", "github.com/IBM/sarama", none},
		{finding.AckByOffset, "", "", none},
	} {
		f := finding.Finding{Category: category.BeforeEffect, AckStyle: test.style, BrokerClient: test.client}
		if got := shown(f, service(test.imported)); !strings.Contains(got, test.want) {
			t.Errorf("%+v: got\n%s", test, got)
		}
	}
}

// TestCommitNamesDriver checks a finding whose chains show only the commit, as after Session.WithTransaction.
func TestCommitNamesDriver(t *testing.T) {
	for path, want := range map[string]string{
		"go.mongodb.org/mongo-driver/mongo":    "-db mongodb -driver mongo\n",
		"go.mongodb.org/mongo-driver/v2/mongo": "-db mongodb -driver mongo2\n",
	} {
		got := shown(finding.Finding{Category: category.AfterCommit, Announcement: finding.Announcement{Store: "mongo-driver", StorePackage: path}}, service("", ""))
		if !strings.Contains(got, want) {
			t.Errorf("%s: no %q in\n%s", path, want, got)
		}
	}
}

// TestExamplesStateTheirLimits checks the sentences that keep a reader from following an example into a mistake.
func TestExamplesStateTheirLimits(t *testing.T) {
	pgx := writes("pgx", "")
	s := service("", "postgres")
	s.IsOlder = func(_, version string) bool { return version != "" }
	for _, test := range []struct {
		f    finding.Finding
		want string
	}{
		{finding.Finding{Category: category.AfterCommit, Announcement: finding.Announcement{Store: "pgx"}, BrokerClient: "github.com/rabbitmq/amqp091-go"}, "amqp091-go needs v1.8.1"},
		{finding.Finding{Category: category.ArrivalTime, Chains: pgx}, "whole seconds"},
		{finding.Finding{Category: category.Unguarded, Chains: pgx}, "only if the write has changed a row"},
		{finding.Finding{Category: category.ClaimIgnored, Chains: pgx}, "let the insert that conflicts make the update"},
		{finding.Finding{Category: category.LockEndsEarly, Mark: finding.Call{Store: "pgx"}}, "the mark in one transaction"},
		{finding.Finding{Category: category.OnFailure, AckStyle: finding.AckByAMQP}, "skip the declarations"},
	} {
		if got := shown(test.f, s); !strings.Contains(got, test.want) {
			t.Errorf("%s: want %q in\n%s", test.f.Category, test.want, got)
		}
	}
}
