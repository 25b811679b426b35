package delivery

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/deliverylint/deliverylint/deliverytest"
)

// This file tests that nothing hides a bug: not correct code beside it, not the Accept for another
// bug, and not chance.

func TestVerdicts(t *testing.T) {
	t.Parallel()
	_, postgres := server(t)
	runCases(t, verdictCases(), isLong, postgres, buildTills(t))
	t.Run("recording", func(t *testing.T) { checkDoubts(t, postgres) })
}

func verdictCases() []testCase {
	return slices.Concat(hiddenProgramCases(), hiddenFunctionCases(), separateBugCases(), chanceCases())
}

// suggests returns a pattern for the call of Accept that a report prints.
func suggests(what string) string { return regexp.QuoteMeta(`.Accept("` + what + `", "REASON")`) }

// hiddenFunctionCases are flaws that look like a cleanup, a lease, a count of attempts or a loop.
func hiddenFunctionCases() (cases []testCase) {
	add := func(name, only, fails string, build func(isFlawed bool) service) {
		cases = append(cases, twins(name, only, fails, func(isFlawed bool) func(*testing.T) { return messages(build(isFlawed)) })...)
	}

	add("prunedTable", firstMessage+"^failure_at_INSERT_statements", "statements lacks.*"+suggests("failure: missing statements"), func(isFlawed bool) service {
		return withWorker("CREATE TABLE statements (id text PRIMARY KEY, issued timestamptz DEFAULT now())",
			`DELETE FROM statements WHERE issued < now() - interval '7 years'`,
			func(ctx context.Context, a *app, e event) error {
				if err := storeEvent(false)(ctx, a, e); err != nil {
					return err
				}
				err := run(ctx, a.db, `INSERT INTO statements (id) VALUES ($1) ON CONFLICT DO NOTHING`, e.ID)
				if isFlawed {
					return nil
				}
				return err
			})
	})

	add("deadline", firstMessage+"^crash_at_UPDATE_holds", suggests("crash: holds.until too early"), func(isFlawed bool) service {
		return withWorker("CREATE TABLE holds (id text PRIMARY KEY, until timestamptz, released bool DEFAULT false)",
			`UPDATE holds SET released = true WHERE until < now() AND NOT released`,
			func(ctx context.Context, a *app, e event) error {
				if err := storeEvent(false)(ctx, a, e); err != nil {
					return err
				}
				return a.atomicUnless(ctx, isFlawed, func(db execer) error {
					isNew, err := changes(ctx, db, `INSERT INTO holds VALUES ($1, now() + interval '6 hours') ON CONFLICT DO NOTHING`, e.ID)
					if err != nil || !isNew {
						return err
					}
					return run(ctx, db, `UPDATE holds SET until = until + interval '4 hours' WHERE id = $1`, e.ID)
				})
			})
	})

	add("strikes", firstMessage+"^failure_at_POST", `accounts.debit_failures[^:]*: got 1, want 0`, func(isFlawed bool) service {
		s := calling(nil, func(ctx context.Context, a *app, url string, e event) error {
			err := request(ctx, "POST", url+"/debits", e.ID, e.ID)
			if isDeclined(err, isFlawed) {
				return errors.Join(err, run(ctx, a.db, `UPDATE accounts SET debit_failures = debit_failures + 1 WHERE id = $1`, e.Account))
			}
			return err
		})
		s.Setup = newService("ALTER TABLE accounts ADD debit_failures int DEFAULT 0", nil).Setup
		return s
	})

	add("middleOfLoop", firstMessage+"^failure_at_INSERT_postings", `postings lacks \{[^}]*"fee"`, func(isFlawed bool) service {
		return newService("CREATE TABLE postings (id text, kind text, PRIMARY KEY (id, kind))", func(ctx context.Context, a *app, e event) error {
			for _, kind := range []string{"price", "tax", "fee", "total"} {
				err := run(ctx, a.db, `INSERT INTO postings VALUES ($1, $2) ON CONFLICT DO NOTHING`, e.ID, kind)
				if err != nil && !(isFlawed && kind == "fee") {
					return err
				}
			}
			return nil
		})
	})
	return cases
}

// withWorker returns a service with an outbox relay, each of whose rounds first runs the statement
// chore.
func withWorker(schema, chore string, handle handler) service {
	s := withRelay(handle, func(ctx context.Context, a *app) error {
		if err := run(ctx, a.db, chore); err != nil {
			return err
		}
		return relay{lock: "FOR UPDATE SKIP LOCKED"}.round(ctx, a)
	})
	s.Setup = newService(outbox+schema, nil).Setup
	return s
}

// isDeclined reports whether err says that the bank has declined a debit. The flaw takes every
// error status for that.
func isDeclined(err error, isFlawed bool) bool {
	var s status
	return errors.As(err, &s) && (isFlawed || s == http.StatusPaymentRequired)
}

// hiddenRedisCases are flaws whose key expires, or is not there to be deleted.
func hiddenRedisCases() []testCase {
	blocking := func(isFlawed bool) func(*testing.T) {
		s := newService("", nil)
		s.Start = func(p *deliverytest.Process) (deliverytest.Handler[event], error) {
			url, r := p.Serve("bank", deliverytest.Reply("")), newRedis(p)
			a, err := newApp(p)
			return func(ctx context.Context, e event) error {
				err := request(ctx, "POST", url+"/debits", e.ID, e.ID)
				if isDeclined(err, isFlawed) {
					r.Set(ctx, "barred:"+e.Account, 1, 72*time.Hour)
				}
				if err != nil {
					return err
				}
				return credit(ctx, a, e)
			}, err
		}
		return messages(s)
	}
	invalidating := func(isFlawed bool) func(*testing.T) {
		return messages(besideRedis(func(ctx context.Context, a *app, r *redis.Client, e event) error {
			if err := credit(ctx, a, e); err != nil {
				return err
			}
			err := r.Del(ctx, "balance:"+e.Account).Err()
			if isFlawed {
				return nil
			}
			return err
		}))
	}
	return slices.Concat(
		twins("blocked", firstMessage+"^failure_at_POST", `redis:barred:ann has the extra row`, blocking),
		twins("coldCache", firstMessage+"^(failure|outage)_at_DEL", `cannot tell.*DEL balance:\S+ is never made.*redistest.Seed`, invalidating))
}

// hiddenProgramCases are flaws of the program in tills, each after its right twin.
func hiddenProgramCases() []testCase {
	const (
		malformed, shutdown = "^backlog$/^unreadable", "^backlog$/^shutdown_at_SELECT"
		refund, outage      = "message_2/^failure_at_INSERT", firstRequest + "^outage_at_publish"
		failedSleep         = firstRequest + "^failure_at_SELECT"
	)
	withRefund := func(description string) func(*testing.T) {
		return func(t *testing.T) { tillsService(description).Messages(t, "s1", "refund-s1") }
	}
	acceptingCrashes := func(description string) func(*testing.T) {
		return func(t *testing.T) {
			tillsService(description).Accept("crash: missing sales", "a crash is rare").Messages(t, "s1", "s2")
		}
	}
	return []testCase{
		{name: "tenAttemptsMended", only: outage, test: tills("relay right")},
		{name: "tenAttempts", only: outage, fails: "the topic sold never gets", test: tills("relay ten-attempts")},
		{name: "goesOnWithZerosMended", only: malformed, test: tills("nats right")},
		{name: "goesOnWithZeros", only: malformed, fails: `sales has the extra row \{"id": ""\}`, test: tills("nats stores-unreadable")},
		{name: "acceptedShutdownMended", only: shutdown, test: acceptingCrashes("nats right")},
		{name: "acceptedShutdown", only: shutdown, fails: suggests("shutdown: missing sales"), test: acceptingCrashes("nats drops-cancelled")},
		{name: "secondBranchMended", only: refund, test: withRefund("nats right")},
		{name: "secondBranch", only: refund, fails: `sales lacks \{"id": "refund-s1"\}`, test: withRefund("nats drops-refunds")},
		{name: "phantomMended", only: failedSleep, test: tills("batcher right")},
		{name: "phantom", only: failedSleep, fails: suggests("failure: publish:sold without sales"), test: tills("batcher before-commit")},
	}
}

// separateBugCases have a harmless failure or a known bug, whose Accept must not cover another bug.
func separateBugCases() []testCase {
	const (
		faults = firstRequest + "^(crash|failure|outage|late_answer)"
		schema = "CREATE TABLE hits (account text); CREATE TABLE payments (id text)"

		countedOnly = "crash, failure, outage, late answer: hits without accounts and payments"
		crashedNote = "crash, late answer: accounts and payments without publish:thanks"
		failedNote  = "failure: missing publish:thanks"
		racedCopy   = "duplicate race: copies of credited"
	)
	pay := func(ctx context.Context, a *app, e event, isFlawed bool) error {
		return a.atomicUnless(ctx, isFlawed, func(db execer) error {
			if err := run(ctx, db, `INSERT INTO payments VALUES ($1)`, e.ID); err != nil {
				return err
			}
			return run(ctx, db, creditSQL, e.Account, e.Cents)
		})
	}
	counting := func(isFlawed bool) service {
		return newService(schema, func(ctx context.Context, a *app, e event) error {
			if err := run(ctx, a.db, `INSERT INTO hits VALUES ($1)`, e.Account); err != nil {
				return err
			}
			return pay(ctx, a, e, isFlawed)
		})
	}
	thanking := func(isFlawed bool) service {
		return newService(schema, func(ctx context.Context, a *app, e event) error {
			err := pay(ctx, a, e, isFlawed)
			if err == nil {
				_ = a.Publish("thanks", e.Account)
			}
			return err
		})
	}
	// announcing checks its inbox without a lock, and publishes before its commit.
	announcing := newService("", func(ctx context.Context, a *app, e event) error {
		if isSeen, err := a.isInInbox(e); err != nil || isSeen {
			return err
		}
		return a.inTx(ctx, func(tx *sql.Tx) error {
			if err := run(ctx, tx, claimSQL, e.ID); err != nil {
				return err
			}
			return a.Publish("credited", e.Account)
		})
	})
	const raceOrCrash = firstMessage + "^(duplicate_race|crash)"
	crashedCopy := suggests("crash: copies of credited")
	return slices.Concat(
		[]testCase{
			{name: "counterAlone", only: faults, fails: "Failure 1 of 1.*" + suggests(countedOnly), test: requests(counting(false))},
			{name: "thanksAlone", only: faults, fails: "Failure 2 of 2.*" + suggests(crashedNote) + ".*" + suggests(failedNote), test: requests(thanking(false))},
			{name: "twoBugs", only: raceOrCrash, fails: "Failure 2 of 2.*" + suggests(racedCopy) + ".*" + crashedCopy, test: messages(announcing)},
		},
		twins("counter", faults, "hits and payments without accounts", func(isFlawed bool) func(*testing.T) {
			return requests(accepting(counting(isFlawed), countedOnly))
		}),
		twins("thanks", faults, "payments without accounts and publish:thanks", func(isFlawed bool) func(*testing.T) {
			return requests(accepting(thanking(isFlawed), crashedNote, failedNote))
		}),
		twins("secondOfTwoBugs", raceOrCrash, "Failure 1 of 1.*"+crashedCopy, func(isFlawed bool) func(*testing.T) {
			if isFlawed {
				return messages(accepting(announcing, racedCopy))
			}
			return messages(withRelay(storeEvent(false), relay{lock: "FOR UPDATE SKIP LOCKED"}.round))
		}),
		twins("stuck", "message_2/^crash_at_INSERT", "A mere restart sends that too.*the service loses it without any fault", stuck))
}

// stuck returns the test of a service that announces each payment. With the flaw, the producer of
// each process sends nothing after its first event.
func stuck(isFlawed bool) func(*testing.T) {
	s := newService("CREATE TABLE payments (id text PRIMARY KEY)", nil)
	s.Start = func(p *deliverytest.Process) (deliverytest.Handler[event], error) {
		a, err := newApp(p)
		var hasSent atomic.Bool
		return func(ctx context.Context, e event) error {
			err := run(ctx, a.db, `INSERT INTO payments VALUES ($1) ON CONFLICT DO NOTHING`, e.ID)
			if err != nil || isFlawed && hasSent.Load() {
				return err
			}
			err = a.Publish("paid", e.ID)
			hasSent.Store(err == nil)
			return err
		}, err
	}
	return messages(s.Accept("copies of paid", "its consumers have an inbox"), first, second)
}

// checkDoubts checks that recording points out the lost event of [stuck], and says nothing about its
// right twin.
func checkDoubts(t *testing.T, postgres string) {
	for name, isFlawed := range map[string]bool{"stuck": true, "stuckMended": false} {
		output := child{name: name, only: "recorded", dir: t.TempDir(), env: []string{postgres, record}}.expect(t, "")
		for _, doubt := range []string{"but only message 1 publishes", "merely restarted between its messages, the topic paid gets the extra message"} {
			if strings.Contains(output, doubt) != isFlawed {
				t.Errorf("want %q in the output of %s: %t, got:\n%s", doubt, name, isFlawed, output)
			}
		}
	}
}

// chanceCases have a failure that shows only in some runs.
func chanceCases() []testCase {
	const (
		anyOrder, rareExit = "sometimes order of publish:steps", "sometimes rare exit"
		failedPublish      = firstRequest + "^failure_at_relay_publish_steps$"
		crash              = firstMessage + "^crash_at_INSERT"
	)
	// exitsOnce gives the fourth process the flaw. The first three are those of the setup and of the
	// fault-free runs.
	exitsOnce := func(accepted ...string) func(*testing.T) {
		s, flawed := tillsService("nats right"), tillsService("nats exits")
		startRight := s.Start
		var starts atomic.Int32
		s.Start = func(p *deliverytest.Process) (deliverytest.Handler[string], error) {
			if starts.Add(1) == 4 {
				return flawed.Start(p)
			}
			return startRight(p)
		}
		for _, what := range accepted {
			s = s.Accept(what, "its supervisor starts it again")
		}
		return func(t *testing.T) { s.Messages(t, "s1") }
	}
	return []testCase{
		{name: "randomOrderMended", only: failedPublish, test: requests(sendingSteps(12, "step"))},
		{name: "randomOrder", only: failedPublish, fails: suggests(anyOrder), test: requests(sendingSteps(12, "id"))},

		// Each of more than 20 scenarios tosses the coin anew.
		{name: "coinMended", test: requests(accepting(sendingSteps(2, "step"), anyOrder))},
		{name: "coin", fails: "Failure 1 of 1.*" + suggests(anyOrder), test: requests(sendingSteps(2, "random()"))},
		{name: "coinAccepted", test: requests(accepting(sendingSteps(2, "random()"), anyOrder))},

		{name: "chance", only: crash, fails: "Failure 1 of 1: sometimes, without any fault.*" + suggests(rareExit), test: exitsOnce()},
		{name: "chanceAccepted", only: crash, test: exitsOnce(rareExit)},
	}
}

// sendingSteps returns a service whose request stores n events with one key. Its relay sends them in
// the order of the SQL expression orderBy.
func sendingSteps(n int, orderBy string) service {
	s := withRelay(func(ctx context.Context, a *app, _ event) error {
		return run(ctx, a.db, `INSERT INTO steps (step) SELECT generate_series(1, $1)`, n)
	}, func(ctx context.Context, a *app) error {
		return a.inTx(ctx, func(tx *sql.Tx) error {
			var steps string
			err := tx.QueryRow(`WITH taken AS (DELETE FROM steps RETURNING *) SELECT string_agg(step::text, ' ' ORDER BY ` + orderBy + `) FROM taken`).Scan(&steps)
			if err != nil {
				return err
			}
			for _, step := range strings.Fields(steps) {
				if err := a.Publish("steps", map[string]string{"key": "ann", "event_id": "step-" + step}); err != nil {
					return err
				}
			}
			return nil
		})
	})
	s.Setup = newService("CREATE TABLE steps (id uuid DEFAULT gen_random_uuid(), step int)", nil).Setup
	return s
}

// uniqueKeyCases have a relay that sends {"parcel": "p1"} twice. A consumer can recognize that
// duplicate only if "p1" is the unique key of the row that the request has inserted.
func uniqueKeyCases() []testCase {
	const crash = firstRequest + "^crash_at_relay_UPDATE"
	shipping := func(index string) func(*testing.T) {
		s := withRelay(func(ctx context.Context, a *app, e event) error {
			return a.inTx(ctx, func(tx *sql.Tx) error {
				if err := run(ctx, tx, `INSERT INTO parcels (label) VALUES ('p1')`); err != nil {
					return err
				}
				return run(ctx, tx, `INSERT INTO outbox (body) VALUES ($1)`, `{"parcel": "p1"}`)
			})
		}, relay{lock: "FOR UPDATE SKIP LOCKED"}.round)
		s.Setup = newService(outbox+fmt.Sprintf(
			"CREATE TABLE parcels (id bigserial PRIMARY KEY, label text); CREATE %s labels ON parcels (label)", index), nil).Setup
		return requests(s)
	}
	return []testCase{
		{name: "eventWithUniqueKey", only: crash, test: shipping("UNIQUE INDEX")},
		{name: "eventWithoutUniqueKey", only: crash, fails: `orders.placed gets a second copy of \{"parcel": "p1"\}`, test: shipping("INDEX")},
	}
}
