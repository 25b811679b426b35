package delivery

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
)

// acceptCases use acceptances, and copies of a publish.
func acceptCases() []testCase {
	notify := func(body func(event) string) service {
		return newService("", func(ctx context.Context, a *app, e event) error {
			if err := setStatus(ctx, a, e); err != nil {
				return err
			}
			return a.Publish("sms", body(e))
		})
	}
	plain := notify(func(e event) string { return "now " + e.Status })
	traced := notify(func(e event) string {
		return fmt.Sprintf(`{"status": %q, "trace": %q}`, e.Status, rand.Text())
	})
	untraced := traced
	untraced.Ignore = []string{"publish:sms.trace"}
	// Each attempt sends a new notice, which is a known bug.
	noticing := func(handle handler) service {
		return newService("", func(ctx context.Context, a *app, e event) error {
			if err := a.Publish("notices", rand.Text()); err != nil {
				return err
			}
			return handle(ctx, a, e)
		})
	}
	const notices = "redelivery: extra publish:notices"
	touching := newService("ALTER TABLE accounts ADD last_seen timestamptz", func(ctx context.Context, a *app, e event) error {
		_ = run(ctx, a.db, `UPDATE accounts SET last_seen = now() WHERE id = 'bob'`)
		return setStatus(ctx, a, e)
	})
	const why = "the test knows"
	return []testCase{
		{name: "copy", only: "message_1/duplicate$", fails: `sms gets a second copy of \{"body": "now open"\}`, test: messages(plain)},
		{name: "copyFromGoroutine", only: "message_1/duplicate$", fails: `accept_test.go:\d+ +publish sms`, test: messages(newService("", func(ctx context.Context, a *app, e event) error {
			sent := make(chan error)
			go func() { sent <- a.Publish("sms", e.Status) }()
			return cmp.Or(<-sent, setStatus(ctx, a, e))
		}))},
		{name: "copyAccepted", test: messages(plain.Accept("copies of sms", why))},
		{name: "copyWithNewID", fails: "sms gets the extra message", test: messages(traced.Accept("copies of sms", why))},
		{name: "copyWithIgnoredID", test: messages(untraced.Accept("copies of sms", why))},
		{name: "oneLineForOneBug", fails: `Failure 1 of 1.*accept_test.go:\d+ +publish notices.*\d\d of \d\d scenarios fail.*` + suggests(notices), test: messages(noticing(credit))},
		{name: "thatLineAccepted", test: messages(noticing(credit).Accept(notices, why))},
		{name: "timeOfLastUse", fails: `add to Ignore: "accounts.last_seen"\s+That line removes 3 failures.*Failure 3 of 3`, test: requests(touching)},
		{name: "unneededAcceptance", fails: `no scenario of Messages needs Accept\("copies of sms"\) at accept_test.go:\d+`, test: messages(newService("", setStatus).Accept("copies of sms", why))},
		{name: "acceptanceWithoutReason", fails: "needs a reason", test: messages(plain.Accept("copies of sms", "REASON"))},
	}
}
