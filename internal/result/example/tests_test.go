package example

import (
	"go/parser"
	"go/token"
	"testing"

	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

func TestTestsAreWholeFiles(t *testing.T) {
	for _, test := range Tests() {
		if _, err := parser.ParseFile(token.NewFileSet(), string(test.Name), test.Source(), 0); err != nil {
			t.Error(err)
		}
	}
}

func TestTestSuitsService(t *testing.T) {
	const (
		kafka, sqs, stan = "github.com/segmentio/kafka-go", "github.com/aws/aws-sdk-go-v2/service/sqs", "github.com/nats-io/stan.go"
		pubsub, asynq    = "cloud.google.com/go/pubsub", "github.com/hibiken/asynq"
		message          = "github.com/ThreeDotsLabs/watermill/message"
	)
	sql, mongo, redis := writes("database/sql", ""), writes("mongo-driver", "go.mongodb.org/mongo-driver/mongo"), writes("go-redis", "")
	lost := func(client string, chains [][]finding.Call) finding.Finding {
		return finding.Finding{Category: category.DualWrite, BrokerClient: client, Chains: chains}
	}
	ack := func(style finding.AckStyle) finding.Finding {
		return finding.Finding{Category: category.OnFailure, AckStyle: style}
	}
	job, ownPublisher := lost("", sql), lost("", sql)
	job.IsDatabaseJob, ownPublisher.Route = true, &finding.Route{}
	withKafka := service(kafka, "postgres")
	besideKafka := withKafka
	besideKafka.ProgramImports = service(pubsub).Imports
	onStream := lost("github.com/redis/go-redis/v9", sql)
	onStream.IsOnRedisStream = true
	noAcks := finding.Finding{Category: category.NoAcks, Option: &finding.Option{Package: kafka}}
	for name, test := range map[string]struct {
		f    finding.Finding
		s    Service
		want finding.TestName
	}{
		"outbox":                       {lost(kafka, sql), withKafka, finding.OutboxTest},
		"MySQL":                        {lost(kafka, sql), service(kafka, "mysql"), finding.OutboxTest},
		"SQLite":                       {lost(kafka, sql), service(kafka, "sqlite"), ""},
		"PostgreSQL or SQLite":         {lost(kafka, sql), service(kafka, "postgres", "sqlite"), finding.OutboxTest},
		"MongoDB beside it":            {lost(kafka, mongo), withKafka, ""},
		"Redis beside it":              {lost(kafka, redis), withKafka, finding.OutboxTest},
		"stream of Redis":              {onStream, service("", "postgres"), finding.OutboxTest},
		"SQS":                          {lost(sqs, sql), service(sqs, "postgres"), finding.OutboxTest},
		"task":                         {lost(asynq, sql), service(asynq, "postgres"), finding.OutboxTest},
		"handler of asynq":             {ack(finding.AckByResult), service(asynq, "postgres"), finding.AcknowledgementTest},
		"handler of another framework": {ack(finding.AckByResult), withKafka, ""},
		"list of Redis":                {lost("github.com/redis/go-redis/v9", sql), withKafka, ""},
		"counter in Redis":             {finding.Finding{Category: category.NoDedupe, Chains: redis}, service(sqs), finding.DuplicateTest},
		"Pub/Sub beside Kafka":         {lost(pubsub, sql), withKafka, ""},
		"NATS Streaming":               {lost(stan, sql), service("github.com/nats-io/nats.go", "postgres"), ""},
		"own publisher":                {ownPublisher, withKafka, ""},
		"Watermill on Kafka":           {lost(message, sql), service("github.com/ThreeDotsLabs/watermill-kafka/v3/pkg/kafka", "postgres"), finding.OutboxTest},
		"Watermill on Redis":           {lost(message, sql), service("github.com/ThreeDotsLabs/watermill-redisstream", "postgres"), finding.OutboxTest},
		"row of an outbox":             {finding.Finding{Category: category.OutboxOutsideTx, Chains: sql}, withKafka, finding.OutboxTest},
		"row for Pub/Sub":              {finding.Finding{Category: category.OutboxOutsideTx, Chains: sql}, service(pubsub, "postgres"), ""},
		"job":                          {job, service("", "postgres"), finding.JobTest},
		"option":                       {noAcks, withKafka, finding.ConfirmationTest},
		"option without a database":    {noAcks, service(kafka), finding.ConfirmationTest},
		"option with SQLite":           {noAcks, service(kafka, "sqlite"), ""},
		"Kafka in another command":     {lost(message, sql), besideKafka, ""},
		"GORM 1":                       {lost(kafka, writes("gorm", "github.com/jinzhu/gorm")), withKafka, finding.OutboxTest},
		"handler of a client":          {ack(finding.AckByOffset), withKafka, finding.AcknowledgementTest},
		"no database":                  {ack(finding.AckByOffset), service(kafka), ""},
		"webhook beside Kafka":         {ack(finding.AckByResponse), withKafka, ""},
		"function on any broker":       {finding.Finding{Category: category.NoDedupe, Chains: sql}, service(sqs, "postgres"), finding.DuplicateTest},
		"mail":                         {finding.Finding{Category: category.MarkBeforeEffect, Chains: sql, Check: &finding.DuplicateCheck{}}, withKafka, ""},
		"state in memory":              {finding.Finding{Category: category.Unguarded, LateWrite: finding.LateWrite{InMemory: true}}, withKafka, ""},
		"optional category":            {finding.Finding{Category: category.CursorGap, BrokerClient: kafka, Chains: sql}, withKafka, ""},
	} {
		if got := TestFor(&test.f, test.s); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}
