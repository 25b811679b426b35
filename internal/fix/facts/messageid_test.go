package facts_test

import (
	"go/types"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/fixtest"
)

func TestMessageID(t *testing.T) {
	const (
		credit  = `db.Exec("UPDATE accounts SET n = n + 1 WHERE id = $1", e.UserID)`
		store   = `db.Exec("INSERT INTO tickets (event_id, seat) VALUES ($1, $2)", e.EventID, e.UserID)`
		ticket  = "TicketPurchased struct{ EventID, UserID string }"
		produce = "func send(any)\n"
		nested  = "Shipped struct{ Meta Meta; Item struct{ Name string }; UserID string }"
		ship    = produce + "type Meta struct{ EventID string }\nfunc ship() { m := Shipped{Meta: Meta{EventID: uuid.NewString()}}; send(m);"
	)
	for _, test := range []struct {
		name, message, body, more string
		// want is the ID, or else a question mark and the candidates.
		want string
	}{
		{"envelope", "Envelope struct{ ID, UserID string }", credit, "", "e.ID"},
		{"embedded", "Paid struct{ Event; UserID string }", credit, "type Event struct{ ID string }", "e.Event.ID"},
		{"logged", "Envelope struct{ ID, UserID string }", "println(e.ID); " + credit, "", "e.ID"},
		{"generated", ticket, store, produce + "func sell() { send(TicketPurchased{EventID: uuid.NewString()}) }", "e.EventID"},
		{"nested", nested, credit, ship + "}", "e.Meta.EventID"},

		{"only named so", ticket, credit, "", "? e.EventID"},
		{"beside that of its subject", "OrderPlaced struct{ ID, OrderID, UserID string }", credit, "", "? e.ID e.OrderID"},
		{"stored", ticket, store, "", "? e.EventID e.UserID"},
		{"stored from a copy", ticket, credit + `; id := e.EventID; db.Exec("INSERT INTO tickets (a, seat) VALUES ($1, 1)", id)`, "", "? e.EventID"},
		{"stored by a callee", ticket, credit + "; keep(e)", "func keep(e TicketPurchased) { " + store + " }", "? e.EventID"},
		{"stored whole", ticket, credit + `; db.Exec("INSERT INTO tickets (a, seat) VALUES ($1, 1)", e)`, "", "? e.EventID"},
		{"selects", ticket, credit + `; db.Exec("UPDATE shows SET n = n + 1 WHERE id = $1", e.EventID)`, "", "?"},
		{"looked up", ticket, credit + `; db.QueryRow("SELECT n FROM shows WHERE id = $1", e.EventID)`, "", "?"},
		{"key of an upsert", ticket, credit + `; db.Exec("INSERT INTO shows (id, n) VALUES ($1, 1) ON CONFLICT (id) DO UPDATE SET n = shows.n + 1", e.EventID)`, "", "?"},
		{"has a table", ticket, credit, `func add() { db.Exec("INSERT INTO events (name) VALUES ('a')") }`, "? e.EventID"},
		{"has a singular table", "Envelope struct{ ID, UserID string }", credit, `func add() { db.Exec("INSERT INTO envelope (name) VALUES ('a')") }`, "? e.ID"},
		{"has a table in -ies", "Shipped struct{ DeliveryID, UserID string }", credit,
			produce + `func ship() { db.Exec("INSERT INTO deliveries (name) VALUES ('a')"); send(Shipped{DeliveryID: uuid.NewString()}) }`, "? e.DeliveryID"},
		{"subject", "LessonCompleted struct{ LessonID, UserID string }", credit, "", "? e.LessonID"},
		{"may be the subject", "LessonCompletedEvent struct{ ID, UserID string }", credit, "", "? e.ID"},
		{"subject named event", "EventAttended struct{ EventID, UserID string }", credit, "", "? e.EventID"},
		{"reference to a message", "ReactionAdded struct{ MessageID, UserID string }", credit, "", "? e.MessageID"},
		{"request", "Adjusted struct{ RequestID, UserID string }", credit, "", "? e.RequestID"},
		{"counter", "Posted struct{ EventID int; UserID string }", credit, "", "? e.EventID"},
		{"nested entity", "Attended struct{ Show Event; UserID string }", credit, "type Event struct{ ID string }", "?"},
		{"only a fallback", ticket, credit, produce + "func sell(id string) { send(TicketPurchased{EventID: cmp.Or(id, uuid.NewString())}) }", "? e.EventID"},
		{"cut short", ticket, credit, produce + "func sell() { send(TicketPurchased{EventID: uuid.NewString()[:4]}) }", "? e.EventID"},
		{"shared by a producer", ticket, credit, produce + "func sell() { id := uuid.NewString(); for range 2 { send(TicketPurchased{EventID: id}) } }", "? e.EventID"},
		{"sent again", ticket, credit, produce + `func sell() { m := TicketPurchased{EventID: uuid.NewString()}; send(m); m.UserID = "b"; send(m) }`, "? e.EventID"},
		{"nested and sent again", nested, credit, ship + `m.UserID = "b"; send(m) }`, "? e.Meta.EventID"},
		{"sent again with another part", nested, credit, ship + `m.Item.Name = "b"; send(m) }`, "? e.Meta.EventID"},
		{"nested and copied", nested, credit, ship + `send(Shipped{Meta: m.Meta}) }`, "? e.Meta.EventID"},
		{"left out by a producer", ticket, credit, produce + `func sell() { send(TicketPurchased{UserID: "a"}) }`, "? e.EventID"},
	} {
		name, _, _ := strings.Cut(test.message, " ")
		for way, head := range map[string]string{"given": "(e " + name + ") error {", "decoded": "(b []byte) error { var e " + name + "; codec.Unmarshal(b, &e);"} {
			t.Run(test.name+"/"+way, func(t *testing.T) {
				f := fixtest.Build(t, "type "+test.message+"\n"+handlerComment+"func Handle"+head+test.body+"; return nil }\n"+test.more)
				if got := idAt(fixtest.Call(t, f, "db.Exec")); got != test.want {
					t.Errorf("got %q, want %q", got, test.want)
				}
			})
		}
	}
}

const handlerComment = "//deliverylint:handler ack=return on-error=redeliver message=0\n"

func idAt(s *edit.Site) string {
	if id, _ := facts.MessageID(s); id != nil {
		return id.String()
	}
	return strings.TrimSpace("? " + strings.Join(slicex.Map(facts.IDCandidates(s), facts.ID.String), " "))
}

func TestRowIsNoMessage(t *testing.T) {
	const src = `
type Plan struct{ ID, EventID, UserID string }
func load(user string) (p Plan, err error) {
	err = db.QueryRow("SELECT id, event_id FROM plans WHERE user_id = $1", user).Scan(&p.ID, &p.EventID)
	return p, err
}
func extend(p Plan) { db.Exec("UPDATE plans SET days = days + 30 WHERE id = $1", p.ID) }
` + handlerComment + `func Handle(user string) error { p, _ := load(user); extend(p); return nil }`
	for _, settings := range []string{"", "messages: {p.Plan: {id: UserID}}"} {
		for _, call := range []string{"db.Exec", "extend"} {
			if got := idAt(fixtest.Call(t, fixtest.BuildWith(t, settings, src), call)); got != "?" {
				t.Errorf("with the settings %q, %s has the ID %q", settings, call, got)
			}
		}
	}
}

func TestIDNamesAllParts(t *testing.T) {
	id := facts.ID{Message: types.NewVar(0, nil, "msg", nil)}
	id.ID = []string{"Topic", "Partition", "Offset"}
	if got, want := id.String(), "msg.Topic + msg.Partition + msg.Offset"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOwnInboxes(t *testing.T) {
	const insert = `res, err := tx.Exec("INSERT INTO inbox (consumer, message_id) VALUES ($1, $2) ON CONFLICT DO NOTHING", name, id); `
	const count = "if err != nil { return false, err }; n, err := res.RowsAffected(); "
	for _, test := range []struct {
		name, body string
		claims     bool
	}{
		{"new", insert + count + "return n == 1, err", true},
		{"duplicate", insert + count + "return n == 0, err", false},
		{"always", insert + count + "return n >= 0, err", false},
		{"hides errors", insert + "if err != nil { return false, nil }; n, err := res.RowsAffected(); return n == 1, err", false},
		{"on the pool", strings.Replace(insert, "tx.", "db.", 1) + count + "return n == 1, err", false},
		{"fixed consumer", strings.Replace(insert, "name,", `"mail",`, 1) + count + "return n == 1, err", false},
		{"also works", insert + count + `tx.Exec("UPDATE a SET n = n + 1"); return n == 1, err`, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			f := fixtest.Build(t, "func Note(id string, tx *sql.Tx, name string) (bool, error) { "+test.body+" }")
			list := facts.OwnInboxes(f.Package)
			if len(list) != 1 || list[0].Table.String() != "inbox" || (list[0].Claim != nil) != test.claims {
				t.Fatalf("got %+v", list)
			}
			if in := list[0]; test.claims && [3]int{in.IDParam, in.TxParam, in.ConsumerParam} != [3]int{0, 1, 2} {
				t.Errorf("got %+v", in)
			}
		})
	}
}
