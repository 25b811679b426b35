package heuristic

import "strings"

// This file holds the rules of the delivery map.

// DestinationName recognizes a column or field that says where a message goes.
var DestinationName = define("destination-name", Rule{
	match:    patterns{lastWord("topic topicname subject routingkey destination queue queuename stream channel")},
	examples: "topic routing_key QueueName", counterexamples: "topic_count queued",
})

// MessageTypeName recognizes a value that distinguishes the messages of one topic.
var MessageTypeName = define("message-type-name", Rule{
	fold: Normalize,
	match: patterns{
		exact("type typ kind event gettype"),
		suffix("eventtype eventname messagetype messagename msgtype detailtype tasktype jobtype commandname"),
	},
	examples: "Type event_type GetEventName", counterexamples: "ContentType aggregate_type",
})

// ConfigType recognizes a struct that holds configuration.
var ConfigType = define("config-type", Rule{
	match:    patterns{lastWord("conf config configuration settings")},
	examples: "AppConfig", counterexamples: "ConfigChanged",
})

var backlogWord = word("depth pending backlog size length len unpublished unsent unprocessed waiting")

// OutboxDepthMetric recognizes a metric of the rows that wait in an outbox.
var OutboxDepthMetric = define("outbox-depth-metric", Rule{
	match:    patterns{backlogWord, word("lag oldest")},
	require:  patterns{word("outbox")},
	except:   patterns{word("batch payload dead dlq")},
	examples: "outbox_pending_events outbox.depth", counterexamples: "outbox_published_total outbox_batch_size",
})

// ConsumerLagMetric recognizes a metric of the messages that wait for a consumer.
var ConsumerLagMetric = define("consumer-lag-metric", Rule{
	match:    patterns{word("lag"), backlogWord.and(word("queue consumer stream subscription"))},
	except:   patterns{word("outbox dead deadletter dlq replica* batch message")},
	examples: "kafka_consumer_lag queue_depth", counterexamples: "feature_flag replication_lag",
})

// DeadLetterDepthMetric recognizes a metric of the dead letters that are kept.
var DeadLetterDepthMetric = define("dead-letter-depth-metric", Rule{
	match:    patterns{backlogWord, lastWord("message count letter")},
	require:  patterns{word("dlq dead deadletter poison")},
	examples: "dlq_depth dead_letter_messages", counterexamples: "dlq_errors_total deadline_count",
})

// SettingsDecoder recognizes a library function that fills a struct from configuration.
var SettingsDecoder = define("settings-decoder", Rule{
	fold:     func(name string) string { return strings.TrimPrefix(name, "Must") },
	match:    patterns{prefix("Unmarshal Decode Load Read Process Parse Scan")},
	examples: "UnmarshalKey MustLoad", counterexamples: "Marshal MustGet",
})

// LocalLibraryFunc recognizes a library function that converts or checks values, or builds
// errors, and so calls no other service.
var LocalLibraryFunc = define("local-library-func", Rule{
	match:    patterns{prefix("Marshal Unmarshal Encode Decode Parse From New Valid Struct Wrap With Err Scan Close Bind ShouldBind JSON")},
	examples: "Validate ShouldBindJSON", counterexamples: "Charge SendMail",
})
