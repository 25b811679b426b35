package heuristic

import "strings"

// This file holds the rules that discover handlers and recovery loops.

// BeginMethod recognizes the start of a transaction.
var BeginMethod = define("begin-method", Rule{
	match:    patterns{camelPrefix("Begin")},
	examples: "BeginTx", counterexamples: "Beginner",
})

// ParseCall recognizes a call that only decodes a message.
var ParseCall = define("parse-call", Rule{
	fold:     strings.ToLower,
	match:    patterns{substring("unmarshal decode parse")},
	examples: "codec.Decode", counterexamples: "store.Save",
})

// SignatureName recognizes a request signature.
var SignatureName = define("signature-name", Rule{
	fold:     strings.ToLower,
	match:    patterns{substring("signature")},
	examples: "X-Hub-Signature", counterexamples: "Authorization",
})

// SecretHeader recognizes a header with a shared secret.
var SecretHeader = define("secret-header", Rule{
	fold:     strings.ToLower,
	match:    patterns{suffix("-token -secret").and(prefix("x-")), exact("verification-token verif-hash")},
	except:   patterns{substring("csrf xsrf auth")},
	examples: "X-Gitlab-Token", counterexamples: "X-CSRF-Token",
})

// SessionCall recognizes a redirect or the start of a browser session.
var SessionCall = define("session-call", Rule{
	fold:     strings.ToLower,
	match:    patterns{prefix("redirect"), substring("setupsession setsession newsession"), word("login signin")},
	examples: "Redirect NewSession LoginUser SignIn", counterexamples: "WriteHeader logInfo SigningSecret",
})

// NextHandler recognizes the next handler of a middleware.
var NextHandler = define("next-handler", Rule{
	match:    patterns{exact("Next next ServeHTTP")},
	examples: "next", counterexamples: "NextPage",
})

// WebhookName recognizes a webhook.
var WebhookName = define("webhook-name", Rule{
	match:    patterns{word("webhook hooks"), substring("webhook")},
	examples: "HandleWebhook StripeHooks paywebhook /hooks/github", counterexamples: "HandleOrder",
})

// CallbackName recognizes an endpoint that a provider calls. Unlike [WebhookName], it
// needs further evidence, such as a signature check.
var CallbackName = define("callback-name", Rule{
	match:    patterns{word("webhook callback notif* ipn"), substring("webhook callback")},
	examples: "verifyIPN api.PaymentNotify", counterexamples: "checkPassword shipName",
})

// GatewayCallback recognizes the names that payment gateways give to their requests. Unlike
// [CallbackName], it matches neither a login callback nor the notifications that users read.
var GatewayCallback = define("gateway-callback", Rule{
	match:    patterns{word("notify ipn")},
	examples: "AlipayNotify vnpay_ipn", counterexamples: "PaymentNotifications StripeCallback",
})

// ReportPath recognizes a URL path to which another system reports events. Like
// [CallbackName], it needs further evidence.
var ReportPath = define("report-path", Rule{
	fold:     lastElement,
	match:    patterns{lastWord("event callback ipn postback hook"), exact("inbox")},
	except:   patterns{word("auth oauth oidc saml sso login")},
	examples: "/v1/controller-events /{user}/inbox", counterexamples: "/events/search /oauth/callback",
})

// WebhookTable recognizes a table of the webhooks that a service calls.
var WebhookTable = define("webhook-table", Rule{
	fold:     EntityName,
	match:    patterns{suffix("webhook webhookendpoint webhooksubscription webhookconfig webhooksetting webhookurl webhooksecret")},
	examples: "project_webhooks WebhookEndpoint", counterexamples: "webhook_events",
})

// RouteFunc recognizes a function that adds a route to a router.
var RouteFunc = define("route-func", Rule{
	fold:     strings.ToLower,
	match:    patterns{exact("get post put patch delete any all handle handlefunc group route path pathprefix")},
	examples: "POST HandleFunc", counterexamples: "Walk",
})

// RouteField recognizes a field that holds a part of a route.
var RouteField = define("route-field", Rule{
	match:    patterns{exact("Method Path Pattern")},
	examples: "Path", counterexamples: "Summary",
})

// ExchangePart recognizes a framework's wrapper of an HTTP request or response.
var ExchangePart = define("exchange-part", Rule{
	match:    patterns{word("request response")},
	examples: "ResponseCreator", counterexamples: "Server",
})

// ManagementEndpoint recognizes an endpoint that manages webhooks.
var ManagementEndpoint = define("management-endpoint", Rule{
	fold: strings.ToLower,
	match: patterns{prefix(`create list get update delete register add remove edit test patch new set post put
			manage enable disable send replay resend retry save subscribe trigger upsert configure rotate toggle
			describe find search redeliver activate deactivate pause resume reset regenerate unregister unsubscribe
			modify preview simulate`).on(withoutHandle)},
	examples: "HandleCreateWebhook", counterexamples: "HandleWebhook",
})

// ResourceOperation recognizes an endpoint that does what its client asks. A webhook
// reports what has happened.
var ResourceOperation = define("resource-operation", Rule{
	fold:     strings.ToLower,
	match:    patterns{prefix("create list get put delete remove upload download serve query search").on(withoutHandle).unless(exact("servehttp"))},
	examples: "handleUpload DeleteObject", counterexamples: "ServeHTTP Event",
})

// RequestTypeName recognizes the argument of a remote procedure.
var RequestTypeName = define("request-type-name", Rule{
	match:    patterns{lastWord("request req requestobject")},
	examples: "CallbackRequest PayReq", counterexamples: "Requester Order",
})

// SenderParameter recognizes a route parameter that names the sender of a webhook.
var SenderParameter = define("sender-parameter", Rule{
	match:    patterns{exact("provider gateway platform source vendor psp")},
	examples: "provider", counterexamples: "id",
})

// BodyReader recognizes a call that reads a request body.
var BodyReader = define("body-reader", Rule{
	fold: strings.ToLower,
	match: patterns{substring("bind"), exact(`bodyparser decode readall unmarshal getrawdata body parseform postform postbody
		formvalue postformvalue readentity bodyraw getbody decodejson readjson unmarshalread unmarshaldecode`)},
	examples: "ShouldBindJSON ReadAll UnmarshalRead UnmarshalDecode", counterexamples: "Query",
})

// RegisterFunc recognizes a library function that takes a message handler.
var RegisterFunc = define("register-func", Rule{
	match: patterns{
		camelPrefix("Register MustRegister Handle Subscribe QueueSubscribe Consume Process Listen On"),
		anyWord("handler consumer subscriber worker listener").and(camelPrefix("Add Set New Start Run With")),
	},
	except:   patterns{anyWord("error failure middleware hook")},
	examples: "Register HandleFunc NewConsumer", counterexamples: "Use OnError NewClient",
})

// SubscribeFunc recognizes a library function that subscribes to messages, whatever else
// the library does.
var SubscribeFunc = define("subscribe-func", Rule{
	match:    patterns{anyWord("subscribe consume consuming consumer"), camelPrefix("Receive OnMessage Messages Dequeue")},
	except:   patterns{anyWord("error failure middleware hook")},
	examples: "QueueSubscribe StartConsuming", counterexamples: "Unsubscribe Watch",
})

// ReceiveFunc recognizes a library function that may return messages.
var ReceiveFunc = define("receive-func", Rule{
	match:    patterns{camelPrefix("Subscribe Consume Receive Messages Deliveries Dequeue Fetch Next Poll Pop Pull Read Reserve")},
	examples: "FetchMessage Pull", counterexamples: "NewMessage",
})

// JobType recognizes the type of a message or job.
var JobType = define("job-type", Rule{
	match:    patterns{lastWord("job task message msg event delivery envelope payload")},
	examples: "Job ConsumerMessage", counterexamples: "Context Tx JobConfig",
})

// JobKind recognizes the method, parameter or column that holds the kind of a job.
var JobKind = define("job-kind", Rule{
	fold:     Normalize,
	match:    patterns{exact("kind type typ name typename"), suffix("jobkind jobtype jobname taskkind tasktype taskname")},
	examples: "Kind job_type TaskName", counterexamples: "ContentType user_name",
})

// JobAttempts recognizes a column that counts the attempts of a job, and not those of a user.
var JobAttempts = define("job-attempts", Rule{
	match:    patterns{word("attempt retry retries tries")},
	except:   patterns{word("login signin password otp auth pin verif*")},
	examples: "send_attempt NextRetryTime", counterexamples: "failed_login_attempts",
})

// ProgressColumn recognizes a column that tells whether a row has been processed.
var ProgressColumn = define("progress-column", Rule{
	match:    patterns{word("status state processed processing done sent completed finished delivered locked claimed")},
	examples: "status processed_at", counterexamples: "user_id statement",
})

// SchedulerCall recognizes a library function that runs a callback periodically.
var SchedulerCall = define("scheduler-call", Rule{
	fold:     strings.ToLower,
	match:    patterns{substring("cron schedul timer ticker periodic /wait.")},
	examples: "(*example.com/cron.Cron).AddFunc example.com/util/wait.Until", counterexamples: "sort.Slice",
})

// SingleRowRead recognizes a read of one row or a scalar.
var SingleRowRead = define("single-row-read", Rule{
	match: patterns{camelPrefix(`QueryRow QueryRowx QueryOne ReadRow Get First Take Last FindOne FindAndCount One Row
			Count Sum Sums Exist Exists ScanVal ScanStruct`)},
	except:   patterns{camelPrefix("GetAll GetMulti")},
	examples: "QueryRowContext", counterexamples: "Query GetAll",
})

func withoutHandle(name string) string { return strings.TrimPrefix(name, "handle") }
