package analyzers_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/check/gaps"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// lint runs one rule on src, and returns the findings that are shown and those that are withheld.
func lint(t *testing.T, rule, settings, src string, w finding.Withholding) (shown, withheld []finding.Finding) {
	t.Helper()
	p := enginetest.BuildWith(t, settings, src)
	p.Withholding = func() finding.Withholding { return w }
	rules := analyzers.All()
	pass := check.NewPass(rule, p.Result)
	rules[slices.IndexFunc(rules, func(r analyzers.Rule) bool { return r.Name == rule })].Run(pass)
	for _, f := range pass.Findings() {
		if finding.IsWithheld(f) {
			withheld = append(withheld, f)
		} else {
			shown = append(shown, f)
		}
	}
	return shown, withheld
}

const small, large = finding.NotWithheld, finding.BySize

func sameFindings(a, b []finding.Finding) bool {
	return slices.EqualFunc(a, b, func(x, y finding.Finding) bool { return x.Pos == y.Pos && x.Message == y.Message })
}

const guessable = `
type Publisher interface{ Publish(topic, id string) error }
type OrderRepository interface{ SaveOrder(id string) error }
var (
	bus    Publisher
	orders OrderRepository
)
func insert(id string) error { _, err := db.Exec("INSERT INTO parcels (id) VALUES ($1)", id); return err }
func send(id string) error { return ch.Publish("", "parcels", false, false, amqp.Publishing{Body: []byte(id)}) }
func credit(id string) error { _, err := db.Exec("UPDATE wallets SET cents = cents + 1 WHERE id = $1", id); return err }
`

func TestGuessNeedsConfirmationInLargeModule(t *testing.T) {
	for name, test := range map[string]struct {
		rule, src string
		guessed   []string
	}{
		"publish": {"publishoutsidetx", `
func Place(id string) error { if err := insert(id); err != nil { return err }; return bus.Publish("placed", id) }
func Copy(id string) error { if err := insert(id); err != nil { return err }; return bus.Publish("copied", id) }`,
			[]string{"(p.Publisher).Publish"}},
		"write and publish": {"publishoutsidetx", `
func Place(id string) error { if err := orders.SaveOrder(id); err != nil { return err }; return bus.Publish("placed", id) }`,
			[]string{"(p.OrderRepository).SaveOrder", "(p.Publisher).Publish"}},
		"function field": {"publishoutsidetx", `
type Service struct{ publish func(topic string, body []byte) error }
func (s *Service) Place(id string) error { if err := insert(id); err != nil { return err }; return s.publish("placed", []byte(id)) }`,
			[]string{"(p.Service).publish"}},
		"unknown library": {"publishoutsidetx", `
func Place(id string) error { if _, err := rowmap.Table("orders").Insert(id); err != nil { return err }; return send(id) }`,
			[]string{"(example.com/acme/rowmap.Model).Insert"}},
		"named webhook": {"missinginbox", `
func receive(w http.ResponseWriter, r *http.Request) { credit(r.FormValue("id")); w.WriteHeader(200) }
func Start() { http.HandleFunc("POST /webhook", receive) }`,
			[]string{"p.receive"}},
		"presumed handler": {"missinginbox", `
type OrderPaidEvent struct{ EventID, Wallet string }
func HandleOrderPaid(ctx context.Context, e OrderPaidEvent) error { return credit(e.Wallet) }`,
			[]string{"p.HandleOrderPaid"}},
	} {
		t.Run(name, func(t *testing.T) {
			src := guessable + test.src
			want, withheld := lint(t, test.rule, "", src, small)
			if len(want) == 0 || want[0].Evidence != finding.ByName || len(withheld) > 0 {
				t.Fatalf("small module: got %v, and %v withheld; want findings by name", want, withheld)
			}

			found, withheld := lint(t, test.rule, "", src, large)
			if len(found) > 0 || !sameFindings(withheld, want) {
				t.Errorf("large module: got %v, and %v withheld; want %v withheld", found, withheld, want)
			}
			var guessed, settings []string
			for _, g := range gaps.OfGuesses(withheld) {
				guessed, settings = append(guessed, g.Subject), append(settings, g.YAML())
			}
			if slices.Sort(guessed); !slices.Equal(guessed, test.guessed) {
				t.Fatalf("large module: the guessed functions are %q, want %q", guessed, test.guessed)
			}

			if found, _ := lint(t, test.rule, strings.Join(settings[1:], ""), src, large); len(found) > 0 {
				t.Errorf("with a guess left: got %v, want no finding", found)
			}
			if found, _ := lint(t, test.rule, strings.Join(settings, ""), src, large); !sameFindings(found, want) {
				t.Errorf("confirmed: got %v, want %v", found, want)
			}
		})
	}
}

func TestGuessHidesNoProvenFinding(t *testing.T) {
	const stop = "; err != nil { return err }; "
	for name, test := range map[string]struct{ rule, src, cited string }{
		"later write": {"publishoutsidetx", `
func Place(id string) error { if err := insert(id)` + stop + `if err := orders.SaveOrder(id)` + stop + `return send(id) }`, "insert"},
		"later write in a helper": {"publishoutsidetx", `
func mirror(id string) error { return orders.SaveOrder(id) }
func Place(id string) error { if err := insert(id)` + stop + `if err := mirror(id)` + stop + `return send(id) }`, "insert"},
		"write on another branch": {"publishoutsidetx", `
func Place(id string, isNew bool) error {
	if isNew { if err := insert(id)` + stop + `} else { if err := orders.SaveOrder(id)` + stop + `}
	return send(id)
}`, "insert"},
		"write beside the publish": {"publishoutsidetx", `
func announce(id string) error { if err := orders.SaveOrder(id)` + stop + `return send(id) }
func Place(id string) error { if err := insert(id)` + stop + `return announce(id) }`, "insert"},
		"two publishes in one call": {"publishoutsidetx", `
func announce(id string) error { if err := bus.Publish("placed", id)` + stop + `return send(id) }
func Place(id string) error { if err := insert(id)` + stop + `return announce(id) }`, "insert"},
		"two handlers": {"missinginbox", `
func receive(w http.ResponseWriter, r *http.Request) { credit(r.FormValue("id")); w.WriteHeader(200) }
func Start() {
	http.HandleFunc("POST /webhook", receive)
	deliveries, _ := ch.Consume("credits", "", false, false, false, false, nil)
	for d := range deliveries { if credit(string(d.Body)) != nil { d.Nack(false, true); continue }; d.Ack(false) }
}`, "cents"},
		"webhook of a known provider": {"missinginbox", `
func requestOf(webkit.Context) *struct{ Headers map[string]string }
func webhook(c webkit.Context) error { println(requestOf(c).Headers["svix-id"]); return credit(c.Body()) }
func Start(r *webkit.Router) { r.Post("/webhook", webhook) }`, "cents"},
	} {
		t.Run(name, func(t *testing.T) {
			found, _ := lint(t, test.rule, "", guessable+test.src, large)
			if len(found) != 1 || found[0].Evidence == finding.ByName || !strings.Contains(found[0].Message, test.cited) {
				t.Errorf("got %v, want one finding without a guess that cites %s", found, test.cited)
			}
		})
	}
}

// doubtfulCalls declares a write and a publish that rest on a guess, and two that rest on a possible callee.
const doubtfulCalls = `
type Sink interface{ Put(id string) error; Tell(id string) error }
type (
	live  struct{}
	quiet struct{}
)
func (live) Put(id string) error { _, err := db.Exec("UPDATE stock SET count = count + 1, status = $2 WHERE id = $1", id, id); return err }
func (live) Tell(id string) error { return ch.Publish("", "stock", false, false, amqp.Publishing{Body: []byte(id)}) }
func (quiet) Put(id string) error { return nil }
func (quiet) Tell(id string) error { return nil }
var sinks = []Sink{live{}, quiet{}}
func guessedWrite(id string) error { return orders.SaveOrder(id) }
func guessedPublish(id string) error { return bus.Publish("placed", id) }
func possibleWrite(id string) error { return sinks[len(id)].Put(id) }
func possiblePublish(id string) error { return sinks[len(id)].Tell(id) }
`

// TestDoubtHidesNoProof puts a doubtful call beside a proven one, in each order and on separate branches.
// The proven finding must be shown in a module of any size. Without the proven call, a large module shows nothing.
func TestDoubtHidesNoProof(t *testing.T) {
	const (
		stop    = "; err != nil { return err }; "
		consume = `func Start() { deliveries, _ := ch.Consume("parcels", "", %t, false, false, false, nil); for d := range deliveries { id := string(d.Body); %s } }`
	)
	arrangements := map[string]string{
		"first":        "if err := %[1]s(id)" + stop + "return %[2]s(id)",
		"last":         "if err := %[2]s(id)" + stop + "return %[1]s(id)",
		"first branch": "if len(id) > 9 { return %[1]s(id) }; return %[2]s(id)",
		"last branch":  "if len(id) > 9 { return %[2]s(id) }; return %[1]s(id)",
	}
	for name, test := range map[string]struct{ rule, effect, proven, src string }{
		"write before a publish": {"publishoutsidetx", "Write", "insert", "func Place(id string) error { if err := both(id)" + stop + "return send(id) }"},
		"publish after a write":  {"publishoutsidetx", "Publish", "send", "func Place(id string) error { if err := insert(id)" + stop + "return both(id) }"},
		"acknowledged failure":   {"earlyack", "Write", "insert", fmt.Sprintf(consume, false, "if err := both(id); err != nil { println(err) }; d.Ack(false)")},
		"early acknowledgement":  {"earlyack", "Write", "insert", fmt.Sprintf(consume, false, "d.Ack(false); if both(id) != nil { return }")},
		"automatic":              {"earlyack", "Write", "insert", fmt.Sprintf(consume, true, "if both(id) != nil { return }")},
	} {
		for _, doubtful := range []string{"guessed" + test.effect, "possible" + test.effect} {
			program := func(body string) string {
				return guessable + doubtfulCalls + "func both(id string) error { " + body + " }\n" + test.src
			}
			t.Run(name+"/"+doubtful+"/alone", func(t *testing.T) {
				shown, withheld := lint(t, test.rule, "", program("return "+doubtful+"(id)"), large)
				if len(shown) > 0 || len(withheld) == 0 {
					t.Errorf("got %v, and %v withheld; want only withheld findings", shown, withheld)
				}
			})
			for order, body := range arrangements {
				t.Run(name+"/"+doubtful+"/"+order, func(t *testing.T) {
					src := program(fmt.Sprintf(body, doubtful, test.proven))
					shown, withheld := lint(t, test.rule, "", src, large)
					if len(shown) != 1 || shown[0].Evidence != finding.Proven {
						t.Errorf("got %v, and %v withheld; want one proven finding", shown, withheld)
					}
					all := append(shown, withheld...)
					finding.Sort(all)
					if inSmall, _ := lint(t, test.rule, "", src, small); !sameFindings(inSmall, all) {
						t.Errorf("a small module has %v, and a large one %v", inSmall, all)
					}
				})
			}
		}
	}
}
