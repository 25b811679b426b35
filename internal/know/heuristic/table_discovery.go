package heuristic

import "strings"

// This file holds the rules that discover handlers and recovery loops.

// BeginMethod recognizes the start of a transaction.
var BeginMethod = define(Rule{
	ID: "begin-method", Subject: Function, Label: "the start of a transaction",
	match:    patterns{camelPrefix("Begin")},
	examples: "BeginTx", counterexamples: "Beginner",
})

// ParseCall recognizes a call that only decodes a message.
var ParseCall = define(Rule{
	ID: "parse-call", Subject: Function, Label: "a call that only decodes a message",
	fold:     strings.ToLower,
	match:    patterns{substring("unmarshal decode parse")},
	examples: "codec.Decode", counterexamples: "store.Save",
})

// SignatureName recognizes a request signature.
var SignatureName = define(Rule{
	ID: "signature-name", Subject: Text, Label: "a request signature",
	fold:     strings.ToLower,
	match:    patterns{substring("signature")},
	examples: "X-Hub-Signature", counterexamples: "Authorization",
})

// SecretHeader recognizes a header with a shared secret.
var SecretHeader = define(Rule{
	ID: "secret-header", Subject: Text, Label: "a header with a shared secret",
	fold:     strings.ToLower,
	match:    patterns{suffix("-token -secret").and(prefix("x-")), exact("verification-token verif-hash")},
	except:   patterns{substring("csrf xsrf auth")},
	examples: "X-Gitlab-Token", counterexamples: "X-CSRF-Token",
})

// SessionCall recognizes a redirect or the start of a browser session.
var SessionCall = define(Rule{
	ID: "session-call", Subject: Function, Label: "a redirect or the start of a browser session",
	fold:     strings.ToLower,
	match:    patterns{prefix("redirect"), substring("setupsession setsession newsession login signin")},
	examples: "Redirect NewSession", counterexamples: "WriteHeader",
})

// NextHandler recognizes the next handler of a middleware.
var NextHandler = define(Rule{
	ID: "next-handler", Subject: Function, Label: "the next handler of a middleware",
	match:    patterns{exact("Next next ServeHTTP")},
	examples: "next", counterexamples: "NextPage",
})

// WebhookName recognizes a webhook.
var WebhookName = define(Rule{
	ID: "webhook-name", Subject: Function, Label: "a webhook",
	match:    patterns{word("webhook hooks"), substring("webhook")},
	examples: "HandleWebhook StripeHooks paywebhook /hooks/github", counterexamples: "HandleOrder",
})

// CallbackName recognizes an endpoint that a provider calls. Unlike [WebhookName], it
// needs further evidence, such as a signature check.
var CallbackName = define(Rule{
	ID: "callback-name", Subject: Function, Label: "an endpoint that a provider calls",
	match:    patterns{word("webhook callback notif* ipn"), substring("webhook callback")},
	examples: "verifyIPN api.PaymentNotify", counterexamples: "checkPassword shipName",
})

// GatewayCallback recognizes the names that payment gateways give to their requests. Unlike
// [CallbackName], it matches neither a login callback nor the notifications that users read.
var GatewayCallback = define(Rule{
	ID: "gateway-callback", Subject: Function, Label: "a request of a payment gateway",
	match:    patterns{word("notify ipn")},
	examples: "AlipayNotify vnpay_ipn", counterexamples: "PaymentNotifications StripeCallback",
})

// ReportPath recognizes a URL path to which another system reports events. Like
// [CallbackName], it needs further evidence.
var ReportPath = define(Rule{
	ID: "report-path", Subject: Text, Label: "a path to which events are reported",
	fold:     lastElement,
	match:    patterns{lastWord("event callback ipn postback hook"), exact("inbox")},
	except:   patterns{word("auth oauth oidc saml sso login")},
	examples: "/v1/controller-events /{user}/inbox", counterexamples: "/events/search /oauth/callback",
})

// WebhookTable recognizes a table of the webhooks that a service calls.
var WebhookTable = define(Rule{
	ID: "webhook-table", Subject: Table, Label: "a table of configured webhooks",
	fold:     EntityName,
	match:    patterns{suffix("webhook webhookendpoint webhooksubscription webhookconfig webhooksetting webhookurl webhooksecret")},
	examples: "project_webhooks WebhookEndpoint", counterexamples: "webhook_events",
})

// RouteFunc recognizes a function that adds a route to a router.
var RouteFunc = define(Rule{
	ID: "route-func", Subject: Function, Label: "the registration of a route",
	fold:     strings.ToLower,
	match:    patterns{exact("get post put patch delete any all handle handlefunc group route path pathprefix")},
	examples: "POST HandleFunc", counterexamples: "Walk",
})

// RouteField recognizes a field that holds a part of a route.
var RouteField = define(Rule{
	ID: "route-field", Subject: Column, Label: "a part of a route",
	match:    patterns{exact("Method Path Pattern")},
	examples: "Path", counterexamples: "Summary",
})

// ExchangePart recognizes a framework's wrapper of an HTTP request or response.
var ExchangePart = define(Rule{
	ID: "exchange-part", Subject: Type, Label: "an HTTP request or response",
	match:    patterns{word("request response")},
	examples: "ResponseCreator", counterexamples: "Server",
})

// ManagementEndpoint recognizes an endpoint that manages webhooks.
var ManagementEndpoint = define(Rule{
	ID: "management-endpoint", Subject: Function, Label: "an endpoint that manages webhooks",
	fold: strings.ToLower,
	match: patterns{prefix(`create list get update delete register add remove edit test patch new set post put
			manage enable disable send replay resend retry save subscribe trigger upsert configure rotate toggle
			describe find search redeliver activate deactivate pause resume reset regenerate unregister unsubscribe
			modify preview simulate`).on(withoutHandle)},
	examples: "HandleCreateWebhook", counterexamples: "HandleWebhook",
})

// ResourceOperation recognizes an endpoint that does what its client asks. A webhook
// reports what has happened.
var ResourceOperation = define(Rule{
	ID: "resource-operation", Subject: Function, Label: "an operation that a client requests",
	fold:     strings.ToLower,
	match:    patterns{prefix("create list get put delete remove upload download serve query search").on(withoutHandle).unless(exact("servehttp"))},
	examples: "handleUpload DeleteObject", counterexamples: "ServeHTTP Event",
})

// RequestTypeName recognizes the argument of a remote procedure.
var RequestTypeName = define(Rule{
	ID: "request-type-name", Subject: Type, Label: "the argument of a remote procedure",
	match:    patterns{lastWord("request req requestobject")},
	examples: "CallbackRequest PayReq", counterexamples: "Requester Order",
})

// SenderParameter recognizes a route parameter that names the sender of a webhook.
var SenderParameter = define(Rule{
	ID: "sender-parameter", Subject: Text, Label: "the sender of a webhook",
	match:    patterns{exact("provider gateway platform source vendor psp")},
	examples: "provider", counterexamples: "id",
})

// BodyReader recognizes a call that reads a request body.
var BodyReader = define(Rule{
	ID: "body-reader", Subject: Function, Label: "a call that reads a request body",
	fold: strings.ToLower,
	match: patterns{substring("bind"), exact(`bodyparser decode readall unmarshal getrawdata body parseform postform postbody
		formvalue postformvalue readentity getbody decodejson readjson`)},
	examples: "ShouldBindJSON ReadAll", counterexamples: "Query",
})

// RegisterFunc recognizes a library function that takes a message handler.
var RegisterFunc = define(Rule{
	ID: "register-func", Subject: Function, Label: "the registration of a handler",
	match: patterns{
		camelPrefix("Register MustRegister Handle Subscribe QueueSubscribe Consume Process Listen On"),
		anyWord("handler consumer subscriber worker listener").and(camelPrefix("Add Set New Start Run With")),
	},
	except:   patterns{anyWord("error failure middleware hook")},
	examples: "Register HandleFunc NewConsumer", counterexamples: "Use OnError NewClient",
})

// SubscribeFunc recognizes a library function that subscribes to messages, whatever else
// the library does.
var SubscribeFunc = define(Rule{
	ID: "subscribe-func", Subject: Function, Label: "a subscription",
	match:    patterns{anyWord("subscribe consume consuming consumer"), camelPrefix("Receive OnMessage Messages Dequeue")},
	except:   patterns{anyWord("error failure middleware hook")},
	examples: "QueueSubscribe StartConsuming", counterexamples: "Unsubscribe Watch",
})

// ReceiveFunc recognizes a library function that may return messages.
var ReceiveFunc = define(Rule{
	ID: "receive-func", Subject: Function, Label: "a call that takes messages from a queue",
	match:    patterns{camelPrefix("Subscribe Consume Receive Messages Deliveries Dequeue Fetch Next Poll Pop Pull Read Reserve")},
	examples: "FetchMessage Pull", counterexamples: "NewMessage",
})

// JobType recognizes the type of a message or job.
var JobType = define(Rule{
	ID: "job-type", Subject: Type, Label: "a message or job",
	match:    patterns{lastWord("job task message msg event delivery envelope payload")},
	examples: "Job ConsumerMessage", counterexamples: "Context Tx JobConfig",
})

// JobAttempts recognizes a column that counts the attempts of a job, and not those of a user.
var JobAttempts = define(Rule{
	ID: "job-attempts", Subject: Column, Label: "the attempts of a job",
	match:    patterns{word("attempt retry retries tries")},
	except:   patterns{word("login signin password otp auth pin verif*")},
	examples: "send_attempt NextRetryTime", counterexamples: "failed_login_attempts",
})

// ProgressColumn recognizes a column that tells whether a row has been processed.
var ProgressColumn = define(Rule{
	ID: "progress-column", Subject: Column, Label: "the progress of a job",
	match:    patterns{word("status state processed processing done sent completed finished delivered locked claimed")},
	examples: "status processed_at", counterexamples: "user_id statement",
})

// SchedulerCall recognizes a library function that runs a callback periodically.
var SchedulerCall = define(Rule{
	ID: "scheduler-call", Subject: Function, Label: "a call that schedules a function",
	fold:     strings.ToLower,
	match:    patterns{substring("cron schedul timer ticker periodic /wait.")},
	examples: "(*example.com/cron.Cron).AddFunc example.com/util/wait.Until", counterexamples: "sort.Slice",
})

// SingleRowRead recognizes a read of one row or a scalar.
var SingleRowRead = define(Rule{
	ID: "single-row-read", Subject: Function, Label: "a read of one row or a scalar",
	match: patterns{camelPrefix(`QueryRow QueryRowx QueryOne ReadRow Get First Take Last FindOne FindAndCount One Row
			Count Sum Sums Exist Exists ScanVal ScanStruct`)},
	except:   patterns{camelPrefix("GetAll GetMulti")},
	examples: "QueryRowContext", counterexamples: "Query GetAll",
})

func withoutHandle(name string) string { return strings.TrimPrefix(name, "handle") }
