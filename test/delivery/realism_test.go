package delivery

import (
	"context"
	"crypto/rand"
	"database/sql"
	"encoding/binary"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
)

// This file tests what only shows if stubs and servers behave as real ones do. Each flaw follows its
// right twin.

func realismCases() []testCase {
	// debiting takes the status 422 for a refusal of the debit itself.
	debiting := func(reference func(event) string) service {
		return calling(nil, func(ctx context.Context, a *app, url string, e event) error {
			err := request(ctx, "POST", url+"/debits", e.ID, fmt.Sprintf(`{"reference": %q}`, reference(e)))
			if err == status(422) {
				return run(ctx, a.db, `UPDATE accounts SET status = 'refused' WHERE id = $1`, e.Account)
			}
			return err
		})
	}
	// The two services below retry their publish or their write in another way.
	announcing := func(centsOfRetry byte) service {
		return newService("", func(ctx context.Context, a *app, e event) error {
			publish := func(cents byte) error {
				body := binary.AppendUvarint([]byte{0x08, cents, 0x10}, uint64(time.Now().UnixMicro()))
				return a.Publish("credited", map[string]any{"Account": e.Account, "Body": body})
			}
			if err := credit(ctx, a, e); err != nil || publish(100) == nil {
				return err
			}
			return publish(centsOfRetry)
		})
	}
	storing := func(retry string) service {
		return newService("CREATE TABLE documents (id text PRIMARY KEY, content jsonb)", func(ctx context.Context, a *app, e event) error {
			if run(ctx, a.db, `INSERT INTO documents VALUES ($1, '{"n": 1}') ON CONFLICT DO NOTHING`, e.ID) == nil {
				return nil
			}
			return run(ctx, a.db, `INSERT INTO documents VALUES ($1, $2) ON CONFLICT DO NOTHING`, e.ID, retry)
		})
	}
	const failedPublish = firstRequest + "^failure_at_publish"
	return []testCase{
		{name: "sameBody", only: lostAnswer, test: messages(debiting(func(e event) string { return e.ID }))},
		{name: "changingBody", only: lostAnswer, fails: `got "refused".*add to Ignore: "call:POST bank/debits.reference"`,
			test: messages(debiting(func(event) string { return rand.Text() }))},
		{name: "sameEnvelope", only: failedPublish, test: requests(announcing(100))},
		{name: "otherEnvelope", only: failedPublish, fails: `credited.Body[^\n]*want "base64 of 1=100 2=<now`, test: requests(announcing(0))},
		{name: "encodedOnce", test: messages(storing(`{"n": 1}`))},
		{name: "encodedTwice", only: firstMessage + "^failure", fails: `documents.content.\(encoding\)[^\n]*got "string"`, test: messages(storing(`"{\"n\": 1}"`))},
	}
}

func TestMaskedBody(t *testing.T) {
	_, variable := server(t)
	output := child{name: sealedBody.name, only: "recorded", dir: t.TempDir(), env: []string{variable, record}}.expect(t, "")
	if !strings.Contains(output, "a change inside them passes: publish:credited.Body") {
		t.Errorf("recording does not warn of the body:\n%s", output)
	}
}

var sealedBody = testCase{name: "sealedBody", test: requests(newService("", func(ctx context.Context, a *app, e event) error {
	if err := credit(ctx, a, e); err != nil {
		return err
	}
	return a.Publish("credited", map[string]any{"Account": e.Account, "Body": []byte(rand.Text())})
}))}

// shortCodeCase stores each event under a random code of five letters, beside a key with a word from
// the event.
func shortCodeCase() testCase {
	script := redis.NewScript(`if redis.call('SADD', KEYS[2], ARGV[1]) == 1 then redis.call('SET', KEYS[1], ARGV[1]) end return 0`)
	s := onRedis(func(ctx context.Context, _ *app, r *redis.Client, e event) error {
		code := strings.Map(func(c rune) rune { return 'a' + c%26 }, rand.Text()[:5])
		return script.Eval(ctx, r, []string{"coupon:" + code, "issued:" + e.Account}, e.ID).Err()
	})
	return testCase{name: "a short code in a key", test: messages(s, first, second)}
}

// lockingReadCase repeats only a locking read after a deadlock, which has rolled back its claim.
func lockingReadCase() testCase {
	s := newService("", func(ctx context.Context, a *app, e event) error {
		return a.once(ctx, e.ID, func(tx *sql.Tx) error {
			if err := afterDeadlock(func() error { return run(ctx, tx, `SELECT cents FROM accounts WHERE id = $1 FOR UPDATE`, e.Account) }); err != nil {
				return err
			}
			return run(ctx, tx, creditSQL, e.Account, e.Cents)
		})
	})
	return testCase{
		name: "a locking read that is repeated", only: firstMessage + "^deadlock", test: messages(s),
		fails: "SELECT accounts is the victim of a deadlock, inbox lacks",
	}
}
