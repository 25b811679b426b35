package behavior

import (
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/test/servers"
)

// A scenario is a sequence of messages and the result of a query afterwards.
type scenario struct {
	name, query   string
	messages      []string
	before, after string
	// pending allows the broker to keep redelivering a poison message, slowly.
	pending bool
}

const (
	documents = "SELECT string_agg(body, ' ' ORDER BY body) FROM documents"
	accounts  = "SELECT string_agg(format('%s=%s/%s', id, balance, points), ' ' ORDER BY id) FROM accounts WHERE balance + points > 0"
	heldSeats = "SELECT status || ' ' || (SELECT count(*) FROM seat_holds) FROM card_payments"
	payment   = "SELECT status FROM card_payments"
	status    = "SELECT coalesce(status, to_char(last_paid_at, 'SS')) FROM entities"
)

func expect(name, query, before, after string, messages ...string) scenario {
	return scenario{name: name, query: query, messages: messages, before: before, after: after}
}

func unchanged(name, query, result string, messages ...string) scenario {
	return expect(name, query, result, result, messages...)
}

func document(text string) string { return fmt.Sprintf(`{"Text": %q}`, text) }

func credit(event, account string) string {
	return fmt.Sprintf(`{"EventID": %q, "ID": %q, "Amount": 1, "Lines": ["a", "b"]}`, event, account)
}

func change(status string, second int) string {
	return fmt.Sprintf(`{"ID": "a", "Text": %q, "Amount": 7, "At": "2020-01-01T00:00:%02dZ"}`, status, second)
}

func TestConsumerFixes(t *testing.T) {
	postgres := servers.Postgres(t, "fsync=off")
	if postgres == "" {
		t.Skip("PostgreSQL is not installed")
	}
	s := buildSuite(t, "consumers", "scaffold inbox -db postgres -driver sql -broker nats -dir inbox")
	ddl := readFile(t, filepath.Join(s.dir, "schema.sql")) + readFile(t, filepath.Join(s.dir, "inbox", "inbox.up.sql"))
	rabbitMQ, jetStream := rabbitMQBroker(t), jetStreamBroker(t)

	a, b := document("a"), document("b")
	healthy := unchanged("no fault", documents, "a b", a, a, b)
	transient := expect("transient", documents, "a b", "a b flaky", document("flaky"), a, b)
	poison := unchanged("poison", documents, "a", `{"Text": 1}`, document("poison"), a)
	acks := []scenario{healthy, transient, poison}

	a1, a2, b3 := credit("1", "a"), credit("2", "a"), credit("3", "b")
	long := credit(strings.Repeat("1", 300), "a")
	longID := expect("long ID", accounts, "a=2/0", "a=1/0", long, long)
	distinct := unchanged("no fault", accounts, "a=2/0 b=1/0", a1, a2, b3)
	deduplicated := unchanged("duplicate", accounts, "a=1/0 b=1/0", a1, a1, b3)
	poisonCredit := unchanged("poison", accounts, "b=1/0", credit("1", "poison"), b3)
	duplicates := []scenario{
		distinct,
		expect("duplicate", accounts, "a=2/0 b=1/0", "a=1/0 b=1/0", a1, a1, b3),
		unchanged("no ID", accounts, "a=2/0 b=1/0", credit("", "a"), credit("", "a"), b3),
		unchanged("transient", accounts, "b=1/0 flaky=1/0", credit("1", "flaky"), b3),
	}
	handledEarlier := unchanged("handled before the fix", accounts, "b=1/0", credit("earlier", "a"), b3)
	bothConsumers := unchanged("second consumer", accounts, "a=1/1", a1)
	lostAfterMark := expect("transient", accounts, "b=1/0", "b=1/0 flaky=1/0", credit("1", "flaky"), b3)
	stuckAfterMark := lostAfterMark
	stuckAfterMark.pending = true
	statusMarks := []scenario{unchanged("no fault", accounts, "a=1/0 b=1/0", a1, a2, b3), deduplicated, lostAfterMark}

	inOrder := unchanged("no fault", status, "new", change("old", 1), change("new", 2))
	versions := []scenario{
		inOrder,
		unchanged("same time", status, "new", change("old", 1), change("new", 1)),
		expect("late", status, "old", "new", change("new", 2), change("old", 1)),
	}
	finals := []scenario{
		unchanged("NULL state", status, "confirmed", change("confirmed", 1)),
		unchanged("no fault", status, "cancelled", change("confirmed", 1), change("cancelled", 2)),
		expect("late", status, "confirmed", "cancelled", change("cancelled", 2), change("confirmed", 1)),
	}
	copied := []scenario{
		unchanged("no fault", payment, "refunded", change("failed", 1), change("pending", 2), change("paid", 3), change("refunded", 4)),
		unchanged("unlisted state", payment, "disputed", change("paid", 1), change("disputed", 2)),
		expect("late failure", payment, "failed", "paid", change("paid", 2), change("failed", 1)),
		expect("late success", payment, "paid", "refunded", change("refunded", 2), change("paid", 1)),
	}

	// Runs mostly wait, so more of them run at once than -parallel would allow.
	var wg sync.WaitGroup
	slots := make(chan struct{}, 12)
	for _, c := range []struct {
		service   string
		broker    broker
		fix       applicability
		scenarios []scenario
	}{
		{"jobfailure", riverBroker, unsafe, acks},

		{"inboxtwo", jetStream, unsafe, []scenario{bothConsumers, expect("duplicate", accounts, "a=2/2", "a=1/1", a1, a1)}},
		{"inboxack", rabbitMQ, unsafe, duplicates},
		{"inboxoffset", kafkaBroker, unsafe, []scenario{distinct}},
		{"inboxshared", jetStream, unsafe, []scenario{unchanged("second consumer", accounts, "a=2/0", a1), expect("duplicate", accounts, "a=4/0", "a=2/0", a1, a1)}},
		{"inboxentity", jetStream, unsafe, []scenario{distinct}},
		{"inboxsequence", jetStream, unsafe, []scenario{expect("redelivery and equal payload", accounts, "a=3/0", "a=2/0", a1, a1)}},
		{"inboxidle", jetStream, unsafe, duplicates},
		{"inboxretry", jetStream, unsafe, duplicates},
		{"inboxdispatch", jetStream, unsafe, []scenario{bothConsumers, expect("duplicate", accounts, "a=2/2", "a=1/1", a1, a1)}},
		{"inboxresubscribe", jetStream, unsafe, []scenario{unchanged("second consumer", accounts, "a=2/0", a1)}},
		{"inboxlines", jetStream, declined, []scenario{unchanged("no fault", accounts, "a=1/0 b=1/0", a1)}},
		{"inboxrepository", jetStream, unsafe, append(duplicates, longID)},
		{"inboxrollback", jetStream, unsafe, append(duplicates, longID)},
		{"inboxundo", jetStream, declined, []scenario{unchanged("transient", accounts, "a=0/1 flaky=1/0", credit("1", "flaky"))}},
		{"inboxfatal", jetStream, declined, []scenario{unchanged("duplicate", accounts, "a=2/0", a1, a1)}},
		{"inboxpublish", jetStream, unsafe, []scenario{unchanged("failed publish", accounts, "b=1/0", fmt.Sprintf(`{"EventID": "1", "Text": %q}`, b3))}},

		{"claimack", rabbitMQ, unsafe, duplicates},
		{"claimfirst", riverBroker, unsafe, []scenario{distinct, deduplicated, poisonCredit, lostAfterMark}},
		{"claimpools", riverBroker, declined, []scenario{deduplicated}},
		{"claimtwo", jetStream, declined, []scenario{bothConsumers}},
		{"claimrequeue", jetStream, declined, []scenario{poisonCredit}},
		{"claimviolation", jetStream, declined, []scenario{distinct, deduplicated, handledEarlier}},
		{"markstatus", jetStream, unsafe, statusMarks},
		{"markswap", jetStream, unsafe, statusMarks},
		{"markrow", jetStream, unsafe, []scenario{distinct, stuckAfterMark}},
		{"checkrecord", jetStream, unsafe, []scenario{distinct, deduplicated, handledEarlier, expect("failed record", accounts, "a=2/0", "a=1/0", credit("flaky", "a"))}},

		{"statetime", jetStream, unsafe, versions},
		{"stateupsert", jetStream, unsafe, versions},
		{"stateenum", jetStream, safe, []scenario{
			unchanged("no fault", "SELECT status FROM tickets", "used", change("paid", 1), change("used", 2)),
			expect("late", "SELECT status FROM tickets", "paid", "used", change("used", 2), change("paid", 1)),
		}},
		{"statefinal", jetStream, unsafe, finals},
		{"statenamed", jetStream, unsafe, []scenario{
			unchanged("NULL state", status, "failed", change("failed", 1)),
			unchanged("no fault", status, "paid", change("failed", 1), change("paid", 2)),
			expect("late", status, "failed", "paid", change("paid", 2), change("failed", 1)),
		}},
		{"stateloaded", jetStream, safe, []scenario{
			unchanged("failure", heldSeats, "failed 0", change("failed", 1)),
			unchanged("refund", heldSeats, "refunded 1", change("paid", 1), change("refunded", 2)),
			expect("late failure", heldSeats, "failed 0", "paid 1", change("paid", 2), change("failed", 1)),
			expect("late success", heldSeats, "paid 1", "refunded 1", change("paid", 1), change("refunded", 2), change("paid", 1)),
		}},
		{"statecopied", jetStream, unsafe, copied},
		{"hookbody", senderAwaiting(answer{200, "text/plain; charset=utf-8", "success"}), unsafe, copied},
		{"hookjson", senderAwaiting(answer{202, "application/json", `{"received":true}`}), unsafe, copied},
		{"statelatest", jetStream, unsafe, []scenario{unchanged("no fault", status, "02", inOrder.messages...), expect("late", status, "01", "02", change("", 2), change("", 1))}},
		{"gormversion", jetStream, unsafe, versions},
		{"gormaddversion", jetStream, unsafe, versions},
		{"gormfinal", jetStream, unsafe, finals},
		{"statestep", jetStream, declined, []scenario{unchanged("no fault", status, "shipped", change("payment_completed", 1), change("shipped", 2))}},
		{"stateread", jetStream, declined, []scenario{unchanged("no fault", status, "read", change("delivered", 1), change("read", 2))}},
		{"statefirmware", jetStream, unsafe, []scenario{inOrder, expect("late", status, "old", "new", change("new", 2), change("old", 1))}},
		{"statetrigger", jetStream, declined, []scenario{unchanged("no fault", "SELECT status FROM stamped_parcels", "new", inOrder.messages...)}},
		{"statestar", jetStream, declined, []scenario{unchanged("no fault", "SELECT status FROM bare_parcels", "new", inOrder.messages...)}},
		{"statedebit", jetStream, declined, []scenario{unchanged("returned", status, "failed", change("paid", 1), change("failed", 2))}},
		{"stateamount", jetStream, declined, []scenario{unchanged("late", "SELECT amount FROM sales", "7", change("shipped", 2), change("paid", 1))}},
		{"statelines", jetStream, declined, []scenario{
			unchanged("late", "SELECT status FROM labelled_parcels NATURAL JOIN parcel_labels", "old", change("new", 2), change("old", 1)),
		}},
		{"gormclock", jetStream, declined, []scenario{inOrder}},
	} {
		slots <- struct{}{}
		wg.Go(func() {
			defer func() { <-slots }()
			t.Run(c.service, func(t *testing.T) {
				s.checkFix(t, c.service, c.fix)
				for _, sc := range c.scenarios {
					run := consumerRun{postgres, ddl, c.service, c.broker, sc}
					t.Run(sc.name+"/before", func(t *testing.T) { run.check(t, s.before, sc.before) })
					t.Run(sc.name+"/after", func(t *testing.T) { run.check(t, s.after, sc.after) })
				}
			})
		})
	}
	wg.Wait()
}

// A consumerRun plays a scenario to a service, in a new schema and queue.
type consumerRun struct {
	postgres, ddl, service string
	broker                 broker
	scenario
}

func (r consumerRun) check(t *testing.T, program, want string) {
	db, dbURL := newSchema(t, r.postgres, r.ddl)
	name := uniqueName()
	q := r.broker(t, name, db)
	startService(t, program, r.service, "DATABASE_URL="+dbURL, "BROKER="+q.address, "QUEUE="+name, "PUBSUB_EMULATOR_HOST="+q.address)
	start := time.Now()
	q.send(r.messages)
	eventually(t, "result", want, func() string {
		if q.settled != nil && !r.pending && !q.settled() {
			return "unsettled deliveries"
		}
		return queryValue(t, db, r.query)
	})
	if r.name != "poison" {
		return
	}
	// A slow machine only lowers the rate, so this cannot fail spuriously.
	time.Sleep(500 * time.Millisecond)
	attempts, err := strconv.Atoi(queryValue(t, db, "SELECT last_value FROM poison"))
	check(t, err)
	if elapsed := time.Since(start); attempts > 2+int(elapsed.Seconds()) {
		t.Errorf("the poison message was tried %d times in %v", attempts, elapsed)
	}
}
