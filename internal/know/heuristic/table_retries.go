package heuristic

import "strings"

// This file holds the names that concern relays, retries and external calls.

// IdempotencyKeyName recognizes a field, header or setter of an idempotency key.
var IdempotencyKeyName = define("idempotency-key-name", Rule{
	match:    patterns{word("idempoten* dedup*").and(lastWord("key id token"))},
	examples: "IdempotencyKey dedup_key WithIdempotenceToken", counterexamples: "IdempotencyStore Key SpeedupKey",
})

// DeliveryIDHeader recognizes a header by which a receiver can detect a duplicate.
var DeliveryIDHeader = define("delivery-id-header", Rule{
	fold:     strings.ToLower,
	match:    patterns{suffix("event-id message-id delivery-id -delivery webhook-id ce-id")},
	except:   patterns{suffix("trace-id service-id device-id source-id instance-id space-id")},
	examples: "X-Event-ID webhook-id", counterexamples: "X-Trace-Id event_id",
})

// RequestReference recognizes a field by which a service can detect a duplicate.
var RequestReference = define("request-reference", Rule{
	fold: NormalizeColumn,
	match: patterns{exact(`id requestid reference referenceid externalid transactionid
		clienttoken outtradeno outrefundno`), suffix("eventid messageid deliveryid")},
	examples: "Reference event_id ProviderEventID", counterexamples: "TemplateID chat_id",
})

// SetterFunc recognizes a function that sets a header or an option.
var SetterFunc = define("setter-func", Rule{
	match:    patterns{camelPrefix("Set Add With")},
	examples: "Set SetHeader", counterexamples: "String Settle",
})

// ActionFunc recognizes a call that makes another service do something.
var ActionFunc = define("action-func", Rule{
	match: patterns{firstWord(`send create charge refund pay transfer notify deliver book append add submit issue
		place debit credit withdraw deposit`).on(Unqualified)},
	examples: "client.CreateCase sendSMS", counterexamples: "client.Score Address",
})

// RepeatableRequest recognizes a request that is harmless to repeat whatever its method.
var RepeatableRequest = define("repeatable-request", Rule{
	match: patterns{
		firstWord(`get find fetch load list lookup query search check verify validate update set put upsert sync
			ensure delete remove cancel revoke enable disable index refresh upload`).on(Unqualified),
		word("token login authenticate graphql embedding completion").on(Unqualified),
	},
	examples: "api.SearchUsers createToken", counterexamples: "api.SendSMS tokens.Charge",
})

// GeneratedPost recognizes the method that an OpenAPI generator emits for a POST.
var GeneratedPost = define("generated-post", Rule{
	fold:     Unqualified,
	match:    patterns{prefix("Post").and(suffix("WithResponse"))},
	examples: "c.PostRowsWithResponse", counterexamples: "c.PutRowsWithResponse PostProcess",
})

// AttemptCounter recognizes the number of attempts, or a limit on it.
var AttemptCounter = define("attempt-counter", Rule{
	match:    patterns{word("attempt retries retrycount* retrylimit maxretry xretry deliverycount maxdeliver*")},
	examples: "x-retry-count MaxRetries Attempts", counterexamples: "RetryDelay Metrics",
})

// RetryTopic recognizes a topic that holds messages for another attempt.
var RetryTopic = define("retry-topic", Rule{
	match:    patterns{word("retry retries delay delayed")},
	examples: "orders.retry", counterexamples: "orders",
})

// ParkingTopic recognizes a topic for messages that are not tried again. It is broader
// than DeadLetterName and applies only to the copy of a failed message.
var ParkingTopic = define("parking-topic", Rule{
	match:    patterns{word("dlq* dlx dlt dead* poison* park* quarantine*")},
	except:   patterns{word("deadline")},
	examples: "orders.dead sendToDLX", counterexamples: "orders.retry deadline",
})

// LibraryDeadLetters recognizes the internal topic on which a client library receives dead letters.
var LibraryDeadLetters = define("library-dead-letters", Rule{
	match:    patterns{word("dlq dls dlt dlx dead deadletter*")},
	examples: "$broker_dls_orders $broker.dlq.orders", counterexamples: "$broker_schema_updates",
})

// LeaderName recognizes leader election or a distributed lock.
var LeaderName = define("leader-name", Rule{
	match:    patterns{word("leader leadership leaderelection elector election lease redsync redislock distributedlock*")},
	except:   patterns{word("dialleader lookupleader leaderboard")},
	examples: "e.IsLeader AcquireLease", counterexamples: "Release Leaderboard Selection",
})

// EventLogTable recognizes a table of events.
var EventLogTable = define("event-log-table", Rule{
	match:    patterns{lastWord("event eventlog eventstore journal changelog")},
	examples: "order_events", counterexamples: "event_types",
})

// LeaderText is like LeaderName for the lower-case text of a source file.
var LeaderText = define("leader-text", Rule{
	match:    patterns{substring("isleader leaderelect leadership redsync redislock advisory_lock get_lock distributedlock")},
	examples: "pg_try_advisory_lock", counterexamples: "leaderboard",
})

// CaptureText recognizes the lower-case text of a file that sets up change data capture.
var CaptureText = define("capture-text", Rule{
	fold:     func(text string) string { return strings.ReplaceAll(text, "create ", "create+") },
	match:    patterns{substring("debezium create+publication pglogrepl wal_level create+changefeed go-mysql/canal")},
	examples: "wal_level=logical", counterexamples: "publication",
})
