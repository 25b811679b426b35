package heuristic

import "strings"

// This file holds the rules about handlers, publishers and HTTP endpoints.

// HandlerMethod recognizes a message handler.
var HandlerMethod = define("handler-method", Rule{
	fold:     strings.ToLower,
	match:    patterns{exact("process processmessage processevent execute onmessage onevent"), prefix("handle consume")},
	examples: "HandleOrder Process", counterexamples: "ProcessPayment",
})

// ProcessorFunc recognizes a function that processes a message.
var ProcessorFunc = define("processor-func", Rule{
	fold:     strings.ToLower,
	match:    patterns{prefix("process")},
	require:  patterns{suffix("message msg event job task update delivery record command request")},
	examples: "processOrderEvent", counterexamples: "ProcessPayment SendEvent",
})

// HandlerOption recognizes an option that holds a handler.
var HandlerOption = define("handler-option", Rule{
	fold:     strings.ToLower,
	match:    patterns{substring("handle")},
	examples: "MessageHandler", counterexamples: "Logger",
})

// MessageUtilityMethod recognizes a method that settles, inspects or forwards a
// message.
var MessageUtilityMethod = define("message-utility-method", Rule{
	fold: strings.ToLower,
	match: patterns{prefix(`ack nack nak reject requeue commit complete abandon delete finish mark publish send produce
			write forward log debug info warn error trace record observe extract inject valid check retry
			deadletter todeadletter dlq filter match`)},
	examples: "Ack Validate", counterexamples: "Handle",
})

// FailureHandlerFunc recognizes a function that disposes of a failed message.
var FailureHandlerFunc = define("failure-handler-func", Rule{
	fold: strings.ToLower,
	match: patterns{
		substring("dlq deadletter poison retry requeue aside"),
		suffix("error parsefailure"),
		exact("handlefailure"),
	},
	examples: "sendToDLQ handleError", counterexamples: "handlePaymentFailure",
})

// AckMethod recognizes an acknowledgement.
var AckMethod = define("ack-method", Rule{
	match:    patterns{exact("Ack")},
	examples: "Ack", counterexamples: "Acked",
})

// RejectMethod recognizes a negative acknowledgement.
var RejectMethod = define("reject-method", Rule{
	match:    patterns{exact("Nack Nak Reject Requeue")},
	examples: "Nak", counterexamples: "Ack",
})

// BrokerClientMethod recognizes a broker client rather than a message.
var BrokerClientMethod = define("broker-client-method", Rule{
	match:    patterns{exact("Publish Consume Subscribe Receive Fetch")},
	examples: "Consume", counterexamples: "Body",
})

// AutoAckOption recognizes an option that acknowledges messages on receipt.
var AutoAckOption = define("auto-ack-option", Rule{
	fold:     NormalizeColumn,
	match:    patterns{substring("auto").and(substring("ack")), exact("noack")},
	examples: "cfg.AutoAck no_ack", counterexamples: "auto.Ack AutoCommit",
})

// ReplyAddressField recognizes the reply address of a request.
var ReplyAddressField = define("reply-address-field", Rule{
	match:    patterns{exact("ReplyTo Reply")},
	examples: "ReplyTo", counterexamples: "Subject",
})

// TopicField recognizes the topic of a message.
var TopicField = define("topic-field", Rule{
	match:    patterns{exact("Topic")},
	examples: "Topic", counterexamples: "Key",
})

// PublisherInterface recognizes an interface or field that holds a publisher.
var PublisherInterface = define("publisher-interface", Rule{
	fold:     strings.ToLower,
	match:    patterns{substring("publisher producer bus broker pubsub emitter queue events channel pub messag dispatcher")},
	examples: "EventBus", counterexamples: "Repository",
})

// PublishMethod recognizes a publish.
var PublishMethod = define("publish-method", Rule{
	match:    patterns{camelPrefix("Publish Produce Emit Enqueue Broadcast SendMessage SendEvent Dispatch")},
	examples: "PublishOrder", counterexamples: "Published Send",
})

// MediatorPackage recognizes a mediator library.
var MediatorPackage = define("mediator-package", Rule{
	fold:     lastElement,
	match:    patterns{substring("mediatr mediator")},
	examples: "github.com/mehdihadeli/go-mediatr", counterexamples: "app/mediator/log",
})

// MediatorFunc recognizes the dispatch function of a mediator.
var MediatorFunc = define("mediator-func", Rule{
	match:    patterns{prefix("Send Publish")},
	examples: "Send", counterexamples: "RegisterRequestHandler",
})

// NotificationName recognizes a notification to a person. The plural usually names a
// loop or queue instead.
var NotificationName = define("notification-name", Rule{
	fold: strings.ToLower,
	match: patterns{suffix("notification"), word(`notificationmessage notificationevent notifytouser notifyuser notifyadmin chatrobot
		wechatrobot slack telegram discord webpush`)},
	examples: "SendImageNotification SlackEvent", counterexamples: "ProcessNotifications StockItemsLacking",
})

// TelemetryName recognizes telemetry or cache invalidation.
var TelemetryName = define("telemetry-name", Rule{
	match: patterns{word(`telemetry metric payloadtracker trackpayload heartbeat invalidate invalidation
		refreshcache clearcache purgecache evict`)},
	examples: "PublishMetrics InvalidateUser clear-cache", counterexamples: "PublishOrder ticket.invalidated BiometricEnrolled tenant.evicted",
})

// LogName recognizes a log or audit trail.
var LogName = define("log-name", Rule{
	match:    patterns{logWord, prefix("log_"), auditRecord, lastWord("audit"), lastWord("audit auditor auditservice auditsvc auditrepo* auditstore").on(receiver)},
	examples: "s.LogEvent SendLogs auditTrail (*AuditService).Record audit.Save", counterexamples: "Login Catalog BookAuditorium AuditEngagement.Save",
})

// PaymentName recognizes a payment or payment provider.
var PaymentName = define("payment-name", Rule{
	fold:     strings.ToLower,
	match:    patterns{substring("pay midtrans xendit momo doku mollie stripe transaction deposit topup billing invoice")},
	examples: "stripecallback", counterexamples: "oauthcallback",
})

// SignatureCheckFunc recognizes the verification of a webhook signature.
var SignatureCheckFunc = define("signature-check-func", Rule{
	fold: strings.ToLower,
	match: patterns{
		exact("verify").on(Unqualified),
		substring("parsenotify parsewebhook verifywebhook decodenotif verifyipn constructevent").on(Unqualified),
		exact("verifysign checksign").on(Unqualified),
		substring("signature").and(substring("verify check valid")).on(Unqualified),
	},
	examples: "h.Verify checkSignature", counterexamples: "VerifyEmail signature.Check",
})

// StatusMethod recognizes a method that sets the HTTP status.
var StatusMethod = define("status-method", Rule{
	fold:     strings.ToLower,
	match:    patterns{substring("status"), prefix("writeheader abort")},
	examples: "SendStatus WriteHeader", counterexamples: "Write",
})

// ErrorResponseFunc recognizes a helper that sends an error response.
var ErrorResponseFunc = define("error-response-func", Rule{
	fold:     strings.ToLower,
	match:    patterns{substring("err fail bad internal problem")},
	examples: "BadRequest", counterexamples: "Fprintf",
})
