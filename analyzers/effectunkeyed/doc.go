// Package effectunkeyed reports payments, email, SMS and HTTP requests that a retry
// repeats because they have no stable idempotency key.
//
// A call to another service is not part of the database transaction, so a rollback cannot undo
// the call, and an inbox cannot prevent a repeat. Only the called service can recognize a second
// attempt, and only if both attempts carry the same idempotency key.
//
//	resp, err := http.DefaultClient.Do(req) // a POST: a redelivery refunds again
//
// Instead, send an idempotency key that is derived from the message or from a stored row:
//
//	req.Header.Set("Idempotency-Key", "refund/"+e.ID)
//	resp, err := http.DefaultClient.Do(req)
//
// All categories are off by default. To turn them on, add "effectunkeyed: on" under "rules" in
// .deliverylint.yml.
//
// # Categories
//
// no-idempotency-key: a handler calls another service with no idempotency key and no
// deduplication check. A redelivery repeats the payment, email or request.
//
// key-per-attempt: the idempotency key is random or comes from the clock, so the service treats a
// retry as a new request. The rule also reports a handler that puts such a key into a message
// that it publishes, or uses such a key as an asynq.TaskID. The rule does not see the key if the
// handler itself wraps the payload in a kafka.Message.
//
//	req.Header.Set("Idempotency-Key", uuid.NewString())
//
// before-record: the handler checks for a duplicate, but records the message only after it has
// called the other service. If the process crashes after the call, or recording the message
// fails, the redelivery repeats the call.
//
// Instead, send an idempotency key that is derived from the message, so that the service can
// recognize the repeated call.
//
// before-commit: another service is called inside a transaction. A rollback does not undo
// the call, and a retry of the transaction repeats it.
//
// Instead, store the request in an outbox table, and let a background worker make the call after
// the commit.
//
// # How to fix
//
// SMTP and many SMS services accept no idempotency key, so you must choose whether a crash loses
// the email or SMS, or sends it twice. If you prefer to lose it, record the message as handled
// and commit before the call. If you prefer to send it twice, record the message after the call,
// and turn off the category before-record.
//
// To move a call out of a transaction, store the request in an outbox table, and let a background
// worker send the stored requests.
//
// The automatic fix needs -fix -unsafe-fixes. It adds an idempotency key to an http.Request, or
// to the parameters of a Stripe call, if the handler itself builds the request or the parameters.
// The key is derived from the ID of the message. Check that the called service supports
// idempotency keys, because the automatic fix assumes that it does. A call in a loop or in a
// helper function has no automatic fix, because one message may need several different keys
// there.
//
// # Settings
//
// If deliverylint does not support a client library that you use, describe the client's methods
// under "functions" in .deliverylint.yml. If a method takes an idempotency key, set "key" to the
// position of that argument, counting from 0:
//
//	functions:
//	  (example.com/shop/bank.Client).Transfer: {kind: side-effect, action: payment, key: 1}
//	  (example.com/shop/crm.Client).Sync: {kind: side-effect, action: idempotent}
//
// To tell the automatic fix which field holds the ID of a message, declare that field under
// "messages" in the same file.
//
// # Limits
//
// The rule assumes that GET, PUT and DELETE requests, uploads and cancellations are idempotent.
//
// A call is not checked if it may be harmless to repeat, or if the service may detect a duplicate
// in some other way. Examples are a PATCH request, a POST request that looks like a query, and a
// request with a field such as Reference. For these calls, read the documentation of the service
// to find out whether a repeat is harmless.
//
// The rule does not check gRPC calls, or calls through SDKs that deliverylint does not support.
// It also does not see an idempotency key that an http.RoundTripper adds.
package effectunkeyed
