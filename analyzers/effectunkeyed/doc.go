// Package effectunkeyed reports payments, mail, SMS and HTTP requests that a retry
// repeats because they have no stable idempotency key.
//
// A call to another service is not part of the database transaction, so neither an inbox
// nor a rollback covers it. Only the service can recognize the second attempt, and only
// by a key that is the same as in the first.
//
// All categories are off by default. To turn them on, add
// "effectunkeyed: warning" under rules in the settings.
//
// # Categories
//
// no-idempotency-key: a handler whose messages can be redelivered makes the call with no
// key and no duplicate check.
//
//	func (h *Handler) Refund(ctx context.Context, e Canceled) error {
//		_, err := refund.New(&stripe.RefundParams{Charge: &e.Charge, Amount: &e.Cents})
//		return err
//	}
//
// key-per-attempt: the key is random or comes from the clock. This also applies to the key
// of a command that a handler publishes.
//
//	req.Header.Set("Idempotency-Key", uuid.NewString())
//
// before-record: the handler checks for a duplicate, but records the message only after
// the call. A crash or a failed write in between repeats it.
//
//	if err := mailer.Send(ctx, receipt); err != nil {
//		return err
//	}
//	return store.MarkSent(ctx, e.ID)
//
// before-commit: the call runs inside a transaction. After a rollback, the library, the
// broker or the user runs the transaction again.
//
//	if _, err := charge.New(params); err != nil {
//		return err
//	}
//	return tx.Commit()
//
// # Correct code
//
// Derive the key from the message or from a stored row:
//
//	params.SetIdempotencyKey("refund/" + e.ID)
//
// SMTP and many SMS services take no key, so a crash must either repeat or lose the message.
// To prefer the loss, commit a claim before the call. To prefer the duplicate, record the
// message afterwards and turn off before-record. Move a call out of a transaction by storing
// it in an outbox.
//
// # Fixes
//
// With -fix -unsafe-fixes, an http.Request or Stripe parameters that the handler builds get
// a key derived from the ID of the message. The fix assumes that the service honors the key.
// There is none for a call in a loop or a helper, where one message may need several keys.
//
// # Settings
//
// Describe a client under functions, with the argument that holds its key if it has one:
//
//	functions:
//	  (example.com/shop/bank.Client).Transfer: {kind: side-effect, action: payment, key: 1}
//	  (example.com/shop/crm.Client).Sync: {kind: side-effect, action: idempotent}
//
// The setting messages names the ID field that the fix uses.
//
// # Not reported
//
// GET, PUT and DELETE requests, uploads and cancellations are safe to repeat. The verdict is
// unknown for PATCH, for a POST that appears to be a query or an update, and for a request
// with a field such as Reference by which the service may detect a duplicate. So it is for
// calls on error paths and for the sends of a relay.
//
// # Limits
//
// gRPC calls and SDKs that are not in the catalog are not seen, nor is a key that an
// http.RoundTripper adds.
package effectunkeyed
