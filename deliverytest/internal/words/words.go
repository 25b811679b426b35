// Package words holds the word lists by which the library guesses a meaning from a name that a
// user or a tool has chosen, such as the name of a table, a column, a header or a host.
//
// A name proves nothing about behavior, so each list can be wrong in two directions: it can match
// a name by mistake, and it can miss a name. The comment of each list says what the list decides,
// and what follows from either error.
//
// To add a list, declare it with define, and give it examples and counterexamples. TestLists
// checks them. The grammar of SQL or of a protocol, and the fixed names of a library's API, are
// not guesses and do not belong here.
package words

import "regexp"

// The following word lists match the names of tables and columns.

// Bookkeeping matches the name of a table or column that records attempts, a lease or a last use,
// such as "retry_count", "locked_by" or "last_seen_at". If a scenario fails only for such data, the
// report suggests leaving the data out with Service.Ignore.
//
// A wrong match or a miss changes the advice, but never whether a test passes.
var Bookkeeping = define(list{
	pattern: `(?i)attempt|(?:^|[_.:])(?:try|tries|err|lock|locked|claim|claimed|next|seen|used|ping)(?:$|[_:])|` +
		`retr[yi]|error|fail|refusal|backoff|(?:^|[_.:])(?:lease|last)|heartbeat|access|touch|updated|visit`,

	examples:        []string{"attempts", "retryCount", "last_error", "locked_by", "lease_until", "updated_at"},
	counterexamples: []string{"country", "entries", "blocked", "released_at", "paid_at"},
})

// Inbox matches the name of a table in which an idempotent consumer records the messages that it
// has handled. A row there is bookkeeping, and does not count as an effect of its message.
//
// After a wrong match, the test refuses a message that changes only that table, although its handler
// has also tried to write elsewhere. After a miss, a message that leaves only its record counts as
// having an effect.
var Inbox = define(list{
	pattern: `(?i)(?:^|[_.:])(?:inbox(?:es)?|processed|handled|consumed|seen|dedup[a-z]*|idempoten[a-z]*)(?:$|[_:])`,

	examples:        []string{"inbox", "processed_events", "app.idempotency_keys", "redis:dedupe:*"},
	counterexamples: []string{"unprocessed", "events", "inbox.orders"},
})

// Outbox matches the name of the table of a transactional outbox. The library waits for a relay,
// the code that polls such a table, to publish the rows. The library recognizes most relays by the
// responses to their polls. Only the table's name reveals a relay that never starts, polls rarely,
// or finds rows only after a fault.
//
// After a wrong match, the test waits for a relay that does not exist, and can fail because
// nothing is published. After a miss, the test may not wait for the relay. It then fails for a
// missing or duplicate message, or writes a golden file that has the row but not the message.
var Outbox = define(list{
	pattern: `(?i)(?:^|[_.: ])outbox(?:es)?(?:$|[_:])`,

	examples:        []string{"outbox", "order_outbox", "app.outbox_events"},
	counterexamples: []string{"pending_events", "outboxed", "outbox.orders"},
})

// MigrationHistory matches the name of the table in which a migration tool lists the migrations
// that it has applied. The library takes repeated statements for a sign that a program has started
// and is polling. A migration tool also repeats statements, and only the name of its table shows
// that the program is still migrating.
//
// After a wrong match, a poll of that table counts as a migration that is still running, so the
// program may never count as started. After a miss, if the migrations are slow, a program that
// listens on no port can count as started too early, or a program can run out of its Timeout.
var MigrationHistory = define(list{
	pattern: `(?i)migration|(?:db|schema)_version$`,

	examples:        []string{"schema_migrations", "goose_db_version", "public.schema_version"},
	counterexamples: []string{"orders", "app_version", "schema_versions"},
})

// The following word lists match the names of message fields, message headers and topics.

// MessageID matches the name of a field that the manual reserves for a message's own ID, such as
// "event_id". A consumer can deduplicate by such a field. So the library tolerates a duplicate with
// such a field if an outbox relay, or a publisher that got no confirmation, has to send the message
// again. The field's value must not be blank, be in the initial database, or be shared with a
// different message.
//
// A wrong match can hide a duplicate that no consumer could detect. After a miss, a harmless
// duplicate can fail the test until the user accepts it.
var MessageID = define(list{
	pattern: `(?i)(?:^|\.)(?:\(id\)|id|(?:x-)?(?:event|message|msg|idempotency)[_-]?(?:id|key|uuid))$`,

	examples:        []string{"id", "(id)", "event_id", "meta.messageId", "(header).x-idempotency-key"},
	counterexamples: []string{"order_id", "paid", "id.kind"},
})

// EntityID matches the name of a field or column that holds the ID of any entity, such as
// "order_id". The library assumes that two messages with the same value in the field are about one
// entity and must stay in order, and that a Unix time in the field is a generated ID. A report
// shows such a field first.
//
// A wrong match can demand an order of unrelated messages. After a miss, messages that are out of
// order can pass.
var EntityID = define(list{
	pattern: `(?:^|[_.-])(?i:id|uuid|key|ref)$|[a-z](?:ID|Id|UUID|Key)$`,

	examples:        []string{"id", "order_id", "orderID", "payment.ref", "partitionKey"},
	counterexamples: []string{"paid", "monkey", "order_ids"},
})

// IDHeader matches the most common names of the header that carries a message's ID. If the broker
// gives a message no ID, the library uses the value of that header as the ID.
//
// After a wrong match, an unrelated header is compared as the ID, and can hide a duplicate. After a
// miss, the library ignores the ID header if its value differs between runs. A message that is sent
// again with a new ID then looks like a duplicate, and a real duplicate seems to have no ID.
var IDHeader = define(list{
	pattern: `(?i)^(?:x-)?(?:(?:message|event|outbox|ce)[-_.]?)?id$`,

	examples:        []string{"id", "X-Message-Id", "outbox-id", "ce_id"},
	counterexamples: []string{"trace-id", "correlation-id", "msg-id"},
})

// FallbackIDHeader matches further names of the header that carries a message's ID, most of them
// set by libraries. It applies only if no header of the message matches [IDHeader].
//
// After a wrong match, an unrelated header is compared as the ID, and can hide a duplicate. After
// a miss, the message seems to have no ID, so a harmless duplicate can fail the test.
var FallbackIDHeader = define(list{
	pattern: `(?i)^(?:x-)?(?:_watermill_message_uuid|(?:nats-)?msg[-_.]?id|cloudevents[:_]id|idempotency[-_.]?key)$`,

	examples:        []string{"_watermill_message_uuid", "Nats-Msg-Id", "cloudEvents:id", "Idempotency-Key"},
	counterexamples: []string{"trace-id", "request-id", "message-id"},
})

// FailureTopic matches the name of a topic or queue that gets messages only after an error, such as
// a dead-letter queue. The library tells the user about each subscription to which the test sends
// nothing, unless FailureTopic matches the subscription's topic.
//
// After a wrong match, the user is not told of an untested consumer. After a miss, the user is told
// of a subscription that needs no test.
var FailureTopic = define(list{
	pattern: `(?i)(?:^|[^a-z])(?:retry|retries|dlq|dlt|dlx|dead[-_.]?letters?|dead|poison)(?:$|[^a-z])`,

	examples:        []string{"orders.DLT", "orders-retry-5s", "dead_letters"},
	counterexamples: []string{"deadlines", "payment.failed"},
})

// ReplySubject matches the start of a NATS subject on which a client gets the responses to its
// requests: any prefix, and then the random token of 22 characters that the client adds.
//
// After a wrong match, a subscription of the service is not counted as a consumer. After a miss, a
// response counts as a message that the service has published or consumed.
var ReplySubject = define(list{
	pattern: `^.+?\.[0-9A-Za-z]{22}\b`,

	examples:        []string{"_INBOX.aB3dE5gH7jK9mN1pQ3sT5v", "shop.replies.aB3dE5gH7jK9mN1pQ3sT5v.*"},
	counterexamples: []string{"orders.placed", "orders.aB3dE5gH7jK9mN1pQ3sT5vX", "aB3dE5gH7jK9mN1pQ3sT5v"},
})

// The following word lists tell a status from a random ID when a value differs between runs.

// StatusValue matches a JSON literal that looks like one of a fixed set of values, such as "paid"
// or true, and not like a generated ID. If such a value differs between fault-free runs, the
// library does not replace it by a placeholder, unless it also matches [Unpronounceable].
//
// After a wrong match, a random ID makes the test fail because its runs are not repeatable. After a
// miss, a status that differs between fault-free runs is not compared.
var StatusValue = define(list{
	pattern: `^(?:true|false|null|"[A-Z]?[a-z_ ]{0,15}"|"[A-Z_]{1,15}")$`,

	examples:        []string{`true`, `"paid"`, `"In transit"`, `"NOT_FOUND"`},
	counterexamples: []string{`"k3j2h"`, `"aBcDe"`, `"abcdefghijklmnop"`, `17`},
})

// Unpronounceable matches a text with four consonants in a row, such as "xkqzab". If a short text
// of letters differs between fault-free runs and matches, the library takes the text for a random
// ID and not for a status.
//
// After a wrong match, a status that differs between fault-free runs is not compared. After a miss,
// a random ID can make the test fail because its runs are not repeatable.
var Unpronounceable = define(list{
	pattern: `(?i)[b-df-hj-np-tv-xz]{4}`,

	examples:        []string{`"xkqzab"`, `"AQWRT"`},
	counterexamples: []string{`"shipped"`, `"FAILED"`},
})

// Payload matches the name of a field that holds the body of a message, such as "Body" in an
// envelope. Recording warns if a placeholder replaces the value of such a field.
//
// A wrong match or a miss changes a warning, but never whether a test passes.
var Payload = define(list{
	pattern: `(?i)(?:^|[_.])(?:body|payload|data|data_base64|message|content|value)$`,

	examples:        []string{"body", "envelope.Body", "event_payload", "message.data"},
	counterexamples: []string{"body.2", "message_id", "metadata"},
})

// The following word lists tell fixed words from IDs in URL paths, Redis keys and field names.

// PathWord matches a segment of a URL path or of a Redis key that looks the same for each entity,
// such as "users" or "v1". Such a segment may become part of the name of an operation or of a key
// pattern. Any other segment is taken for an ID, and in a URL also for a possible secret.
//
// After a wrong match, an ID gets into a name, so that the name can change between runs. After a
// miss, different endpoints or keys share one name.
var PathWord = define(list{
	pattern: `^(?:[-_.:$]?(?:[A-Z]?[a-z]{2,16}|[A-Z]{2,5}\b|v\d\d?(?:\.\d|(?:alpha|beta)\d?)?\b|oauth2))+$`,

	examples:        []string{"users", "payment_intents", "sendMessage", "v1", "v2beta1", "oauth2"},
	counterexamples: []string{"42", "o1", "cus_9s6XKz", "a"},
})

// HexLetters matches a hexadecimal ID that happens to have no digit, such as "deadbeef". The
// library takes such a segment of a URL path or of a Redis key for an ID, although [PathWord] alone
// would take the segment for a fixed word.
//
// After a wrong match, a real word such as "facade" is left out of an operation's name. After a
// miss, an ID gets into an operation's name, which can then change between runs.
var HexLetters = define(list{
	pattern: `^[a-f]{6,}$`,

	examples:        []string{"deadbeef", "cafeba"},
	counterexamples: []string{"feed", "orders"},
})

// GeneratedName matches a part of a field's name that contains a UUID, a Unix time or a long
// hexadecimal code, as a member of a sorted set may. A suggested pattern for Service.Ignore leaves
// such a part out, because the next run will have another.
//
// After a wrong match, the suggested pattern selects more fields than it must. After a miss, the
// pattern does not end the failure.
var GeneratedName = define(list{
	pattern: `(?i:[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})|\d{9}|[0-9a-f]{16}`,

	examples:        []string{"0B9E1C52-7A41-4C8E-9D3F-5A6B7C8D9E0F", "1799490403319:329389", "9f86d081884c7d65"},
	counterexamples: []string{"address2", "20270109", "deadbeef"},
})

// The following word lists match the names of secrets, and of special fields in HTTP requests.

// IdempotencyKey matches the name of a header, query parameter or body field by which an HTTP API
// recognizes a repeated request. A stubbed API applies only the first request with each key.
//
// A wrong match hides a request that a real API would apply twice. After a miss, a correct retry
// fails the test as a duplicate.
var IdempotencyKey = define(list{
	pattern: `(?i)^(?:(?:x-|i-twilio-)?idempoten(?:cy|ce|t)[-_]?(?:key|token|id)|paypal-request-id|repeatability-request-id|(?:webhook|svix)-id)$`,

	examples:        []string{"Idempotency-Key", "idempotency_token", "PayPal-Request-Id", "svix-id"},
	counterexamples: []string{"X-Request-Id", "key", "idempotency"},
})

// Secret matches the name of a header, field or setting that may hold a secret. The library hides
// the value of such a setting or header if the name also matches [Credential], or if the value
// matches [RandomValue]. It hides the value of such a field of an HTTP request unless the test's own
// messages or rows contain it.
//
// After a wrong match, a harmless value is hidden, and a golden file does not show a change to it.
// After a miss, a secret can appear in the test's output or in a golden file.
var Secret = define(list{
	pattern: `(?i:secret|passw|passphrase|pwd|token|credential|assertion|signature|cookie|authorization|jwt|(?:^|[-_])(?:auth|pass|sig|key|appid)$|(?:api|access|private)key)|[a-z]Key$`,

	examples:        []string{"client_secret", "Authorization", "DB_PASSWORD", "x-api-key", "signingKey"},
	counterexamples: []string{"author", "passenger", "keyword", "monkey"},
})

// Credential matches a name that ends in the word for a secret, such as DB_PASSWORD, and does not
// only mention one, as PASSWORD_RESET_TOPIC does. The library hides the value of such a setting or
// header even if it does not look random.
//
// After a wrong match, a harmless value is hidden, and a golden file does not show a change to it.
// After a miss, a secret that consists of words can appear in the test's output or in a golden file.
var Credential = define(list{
	pattern: `(?i)(?:secrets?|passw(?:or)?ds?|passphrase|.pwd|token|credentials?|authorization|signature|jwt|` +
		`hmac(?:[-_]sha\d+)?|(?:^|[-_.])(?:auth|pass)|(?:api|access|private|secret|signing|encryption|auth|license|master|subscription|account)[-_.]?keys?)$`,

	examples:        []string{"DB_PASSWORD", "PGPASSWORD", "MYSQL_PWD", "--api-key", "Authorization", "clientSecret", "API_KEYS"},
	counterexamples: []string{"PASSWORD_RESET_TOPIC", "TOKEN_URL", "ROUTING_KEY", "PWD", "bypass", "MAX_TOKENS"},
})

// PublicKey matches the name of a setting or header that [Secret] matches too, but that holds an ID
// or a directory. The library does not take its value for a secret.
//
// After a wrong match, a secret can appear in the test's output or in a golden file. After a miss,
// an ID is hidden, and a golden file does not show a change to it.
var PublicKey = define(list{
	pattern: `(?i)^(?:old)?pwd$|idempoten|(?:partition|routing|ordering|shard|dedup[a-z]*|message|cache|object)[-_.]?key$`,

	examples:        []string{"OLDPWD", "Idempotency-Key", "x-partition-key", "routingKey"},
	counterexamples: []string{"DB_PWD", "STRIPE_KEY"},
})

// RandomValue matches a text with a stretch that no person would choose as a word or a number: it
// mixes letters and digits, changes its case often, or is very long. The library hides such a value
// of a setting or header whose name only mentions a secret, such as STRIPE_KEY.
//
// After a wrong match, a harmless value is hidden. After a miss, a secret can appear in the test's
// output or in a golden file.
var RandomValue = define(list{
	pattern: `[A-Za-z]\d+[A-Za-z][A-Za-z\d]{3}|[A-Za-z\d]{3}[A-Za-z]\d+[A-Za-z]|\d[A-Za-z]+\d[A-Za-z\d]{3}|[A-Za-z]{3}\d{3}|` +
		`(?:[a-z]+[A-Z]+){2}[a-z]|[A-Za-z\d]{20}`,

	examples:        []string{"zk_Qp7vLm2R", "0b9e1c52-7a41-4c8e", "plumTreeOwl", "sk_test_abc123"},
	counterexamples: []string{"order.created.v2", "https://auth.example/oauth2/token", "3600s", "1h30m", "OrderPlaced"},
})

// OrdinaryValue matches a password that is likely to occur in other texts too: one short word or
// number, or a usual default. The library hides such a value only where it stands as a password.
//
// After a wrong match, a weak password can appear in the test's output or in a golden file. After a
// miss, a harmless word is hidden everywhere.
var OrdinaryValue = define(list{
	pattern: `^(?:[A-Za-z][a-z]{0,7}|\d{1,8}|postgresql|minioadmin|localstack|development)$`,

	examples:        []string{"postgres", "Password", "rabbitmq", "123456", "minioadmin"},
	counterexamples: []string{"hunter2", "swordfish", "plumTree", "top-secret"},
})

// IssuedToken matches the name of a field or header by which a stubbed HTTP API gives the service
// a token. In the service's later requests, any such token counts as equal to any other.
//
// A wrong match can hide a wrong token in a request. After a miss, a renewed token can be reported
// as a difference.
var IssuedToken = define(list{
	pattern: `(?i)(?:token|jwt|authorization|secret|signature|sig|session(?:[-_]?id)?|(?:api|access)[-_]?key(?:[-_]?id)?)$`,

	examples:        []string{"access_token", "X-Subject-Token", "SecretAccessKey", "sessionId"},
	counterexamples: []string{"tokens", "token_type", "account"},
})

// TransportHeader matches the name of an HTTP header that says how a request travels, which client
// has sent it, or which attempt it is, and not what the request asks for. The library does not
// compare such a header.
//
// A wrong match hides a wrong value of the header. After a miss, a correct retry or another version
// of a client can fail the test, which then prints the line for Ignore.
var TransportHeader = define(list{
	pattern: `(?i)^(?:accept(?:-encoding)?|connection|content-(?:length|type|encoding|md5|digest)|date|digest|expect|host|keep-alive|` +
		`te|trailer|transfer-encoding|via|baggage|b3|x-b3-.*|x-(?:stainless|datadog|forwarded|fern)-.*|amz-sdk-.*|` +
		`x-amz-(?:date|content-sha256|checksum-.*|decoded-content-length)|x-goog-(?:api-client|gcs-idempotency-token))$|` +
		`user-agent|telemetry|retr(?:y|ies)|redeliver|attempt|timeout|deadline|nonce|(?:^|-)(?:sdk|try|trace(?:parent|state|id)?|span)(?:$|-)|` +
		`(?:request|correlation|invocation)-?id$|client-(?:version|info)$`,

	examples: []string{
		"User-Agent", "Content-Length", "X-Stainless-Retry-Count", "Amz-Sdk-Request", "X-Delivery-Attempt",
		"Traceparent", "X-Request-Id", "X-Stripe-Client-Telemetry",
	},
	counterexamples: []string{"On-Behalf-Of", "Stripe-Account", "Accept-Language", "If-Match", "X-Country", "Authorization"},
})

// VolatileSecret matches the name of a secret in an HTTP request that a correct client may renew
// at any time, such as an access token. The library compares the value only if all fault-free runs
// agree on it, and if no stub has issued it.
//
// After a wrong match, a golden file does not show a change to the value. After a miss, a renewed
// secret can be reported as a difference.
var VolatileSecret = define(list{
	pattern: `(?i)token|assertion|signature|cookie|authorization|jwt|(?:^|[-_])sig$`,

	examples:        []string{"access_token", "Authorization", "X-Hub-Signature", "sig"},
	counterexamples: []string{"password", "api_key", "signal"},
})

// PresignParam matches the name of a query parameter that makes a presigned URL valid for a while.
// The library leaves the parameter out when it compares requests.
//
// A wrong match hides a wrong value of the parameter. After a miss, two uploads to one presigned
// URL can count as requests for two resources.
var PresignParam = define(list{
	pattern: `(?i)^x-(?:amz|goog)-|^expires$`,

	examples:        []string{"X-Amz-Date", "x-goog-signature", "Expires"},
	counterexamples: []string{"expires_in", "uploadId"},
})

// The following word lists match ports and host names.

// PortSetting matches an environment variable or a flag that is named like a port, together with
// its value. The first group of a match is the port. The sandbox lets a program connect to that
// port on the loopback interface, because the test has passed the port to the program.
//
// A wrong match lets the program connect to a local port that the test did not mean to provide.
// After a miss, the connection is refused and fails the test until the user adds a route.
var PortSetting = define(list{
	pattern: `(?:(?:^|[^A-Za-z])(?i:(?:pg)?port)|[a-z]Port)(?:[_.-]\w+|\d)?"?[=: ] ?"?(\d+)\b`,

	examples:        []string{"SMTP_PORT=2525", "PGPORT=5433", "-port 8080", `{"adminPort": 9000}`},
	counterexamples: []string{"REPORT_INTERVAL=30", "PORT=http", "SUPPORT=1"},
})

// TelemetryPort matches the decimal number of a port on which a telemetry collector usually
// listens. The sandbox refuses a connection to such a port without failing the test: an exporter
// connects at any time, so the failure would be flaky. Ports that other servers often use are left
// out.
//
// After a wrong match, a connection is refused and the test does not fail for it. After a miss, the
// test can fail until the user adds a route.
var TelemetryPort = define(list{
	pattern: `^(?:4317|4318|55680|55681` + // OpenTelemetry
		`|5775|5778|6831|6832|14250|14268|9411` + // Jaeger and Zipkin
		`|8125|8126` + // StatsD and Datadog
		`|514|12201|24224)$`, // syslog, GELF and Fluentd

	examples:        []string{"4317", "9411", "8125", "514"},
	counterexamples: []string{"8200", "9090", "43170", "0"},
})

// TelemetryHost matches the host name of a telemetry service, or the path of the Unix socket of a
// logging agent. The sandbox refuses a connection to it without failing the test: an exporter
// connects at any time, so the failure would be flaky.
//
// After a wrong match, a connection is refused and the test does not fail for it. After a miss, the
// test can fail until the user adds a route.
var TelemetryHost = define(list{
	pattern: `(?:^|\.)(?:sentry\.io|datadoghq\.(?:com|eu)|newrelic\.com|nr-data\.net|honeycomb\.io|grafana\.net|bugsnag\.com|rollbar\.com)$` +
		`|^/(?:dev/log$|(?:var/)?run/(?:syslog$|log$|datadog/|systemd/journal/))`,

	examples:        []string{"o1.ingest.sentry.io", "api.datadoghq.eu", "/dev/log", "/var/run/datadog/apm.socket"},
	counterexamples: []string{"notsentry.io", "sentry.io.example", "/run/postgresql/.s.PGSQL.5432"},
})

// SQSHost matches a host name of Amazon SQS or SNS, in any region. A connection to it leads to package
// sqstest, or is refused with the advice to use that package.
//
// After a wrong match, sqstest refuses the request. After a miss, the sandbox refuses the connection
// until the user adds a route.
var SQSHost = define(list{
	pattern: `^(?:(?:vpce-[\w-]+\.)?(?:sqs|sns)(?:-fips)?\.[a-z\d-]+\.(?:(?:vpce\.)?amazonaws\.com(?:\.cn)?|api\.aws)` +
		`|(?:[a-z\d-]+\.)?queue\.amazonaws\.com)$`,

	examples: []string{
		"sqs.eu-west-1.amazonaws.com", "sns.cn-north-1.amazonaws.com.cn", "sqs-fips.us-east-2.amazonaws.com", "sqs.us-east-1.api.aws",
		"vpce-1a-2b.sqs.us-east-1.vpce.amazonaws.com", "queue.amazonaws.com", "eu-west-1.queue.amazonaws.com",
	},
	counterexamples: []string{"s3.eu-west-1.amazonaws.com", "sqs.s3.eu-west-1.amazonaws.com", "sqs.eu-west-1.amazonaws.com.example"},
})

// The following word list matches the names of directories.

// NonInputDir matches the name of a directory that is large and holds nothing that a program under
// test reads. The library does not register its files with the cache of go test.
//
// After a wrong match, go test can repeat a cached pass although a file in the directory has
// changed. After a miss, the test spends time on listing the directory, and is cached less often.
var NonInputDir = define(list{
	pattern: `^(?:\.git|\.hg|\.jj|\.svn|node_modules|vendor)$`,

	examples:        []string{".git", "node_modules", "vendor"},
	counterexamples: []string{".github", "migrations", "vendors"},
})

// A list is the definition of one word list, with the names that test it.
type list struct {
	// pattern is the regular expression that matches the names on the list.
	pattern string
	// examples holds names that the pattern must match.
	examples []string
	// counterexamples holds names that the pattern must not match.
	counterexamples []string
}

// lists holds the definition of every word list, so that a test can check all of their examples.
var lists []list

// define registers a word list for the test of its examples, and returns its compiled pattern.
func define(l list) *regexp.Regexp {
	lists = append(lists, l)
	return regexp.MustCompile(l.pattern)
}
