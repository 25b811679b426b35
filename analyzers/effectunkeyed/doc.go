// Package effectunkeyed reports payments, email, SMS and HTTP requests that a retry
// repeats because they have no stable idempotency key.
//
// A call to another service is not part of the database transaction, so neither an inbox
// nor a rollback covers it. Only the service can recognize the second attempt, and only
// by a key that is the same as in the first.
//
//	resp, err := http.DefaultClient.Do(req) // a POST: a redelivery refunds again
//
// Instead, send an idempotency key that is derived from the message or from a stored row:
//
//	req.Header.Set("Idempotency-Key", "refund/"+e.ID)
//	resp, err := http.DefaultClient.Do(req)
//
// All categories are off by default. To turn them on, add
// "effectunkeyed: on" under rules in the settings.
//
// # Categories
//
// no-idempotency-key: a handler calls another service with no idempotency key and no
// deduplication check. A redelivery repeats the payment, email or request.
//
// key-per-attempt: the idempotency key is random or comes from the clock, so the service
// takes a retry for a new request. The rule also reports a handler that publishes a message
// with such an idempotency key in it, or enqueues a task with such an asynq.TaskID. It misses the key
// if the handler itself wraps the payload in a kafka.Message.
//
//	req.Header.Set("Idempotency-Key", uuid.NewString())
//
// before-record: the handler checks for a duplicate, but records the message only after it
// has called the other service. After a crash or a failed write in between, the redelivery
// repeats the call.
//
// Instead, send an idempotency key that is derived from the message, so that the repeat does
// no harm.
//
// before-commit: another service is called inside a transaction. A rollback does not undo
// the call, and a retry of the transaction repeats it.
//
// Instead, store the request in an outbox table, and make the call from there.
//
// # How to fix
//
// SMTP and many SMS services take no idempotency key, so a crash can always either repeat
// or lose the email or SMS. If you prefer a loss, record the message as handled and commit
// before the call. If you prefer a duplicate, record it after the call and turn off the
// category before-record. To move a call out of a transaction, store the request in an
// outbox table and send it from there.
//
// With -fix -unsafe-fixes, an http.Request or Stripe parameters that the handler builds get
// a key derived from the ID of the message. The fix assumes that the service honors the
// key. A call in a loop or a helper has no fix, because one message may need several keys
// there.
//
// # Settings
//
// Describe an unsupported client under "functions". If it takes an idempotency key, give
// the number of that argument, counted from 0:
//
//	functions:
//	  (example.com/shop/bank.Client).Transfer: {kind: side-effect, action: payment, key: 1}
//	  (example.com/shop/crm.Client).Sync: {kind: side-effect, action: idempotent}
//
// The section "messages" of the settings names the ID field that the fix uses.
//
// # Limits
//
// GET, PUT and DELETE requests, uploads and cancellations are taken to be idempotent.
//
// A call is not checked if it may be harmless to repeat, or if something else may detect the
// duplicate. Examples are a PATCH, a POST that appears to be a query, and a request with a field
// such as Reference. Look such a call up in the documentation of its service.
//
// The rule does not see gRPC calls, SDKs that are not among the supported libraries, or a
// key that an http.RoundTripper adds.
package effectunkeyed
