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

// ManagementEndpoint recognizes an endpoint that manages webhooks.
var ManagementEndpoint = define(Rule{
	ID: "management-endpoint", Subject: Function, Label: "an endpoint that manages webhooks",
	fold: strings.ToLower,
	match: patterns{prefix(`create list get update delete register add remove edit test patch new set post put
			manage enable disable send replay resend retry save subscribe trigger upsert configure rotate toggle`).on(withoutHandle)},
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
	match:    patterns{lastWord("request req")},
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
	fold:     strings.ToLower,
	match:    patterns{substring("bind"), exact("bodyparser decode readall unmarshal getrawdata body parseform postform postbody")},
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

// JobType recognizes the type of a message or job.
var JobType = define(Rule{
	ID: "job-type", Subject: Type, Label: "a message or job",
	match:    patterns{lastWord("job task message msg event delivery envelope payload")},
	examples: "Job ConsumerMessage", counterexamples: "Context Tx JobConfig",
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
