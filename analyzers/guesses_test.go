package analyzers_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/check/gaps"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

type size bool

const small, large size = false, true

// lint runs one rule on src, as part of a module of the given size.
func lint(t *testing.T, rule, settings, src string, s size) ([]finding.Finding, []verdict.Result, []gaps.Gap) {
	t.Helper()
	p := enginetest.BuildWith(t, settings, src)
	p.IR.Large = bool(s)
	rules := analyzers.All()
	pass := check.NewPass(rule, p.Result)
	rules[slices.IndexFunc(rules, func(r analyzers.Rule) bool { return r.Name == rule })].Run(pass)
	guesses := slices.DeleteFunc(gaps.Find(p.Result, pass.Results(), false), func(g gaps.Gap) bool { return g.Kind != gaps.Guess })
	return pass.Findings(), pass.Results(), guesses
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
			want, _, guesses := lint(t, test.rule, "", src, small)
			if len(want) == 0 || want[0].Evidence != finding.ByName || len(guesses) > 0 {
				t.Fatalf("small module: got %v and the gaps %v, want findings by name", want, guesses)
			}

			found, sites, guesses := lint(t, test.rule, "", src, large)
			if len(found) > 0 {
				t.Errorf("large module: got %v, want no finding", found)
			}
			for _, f := range want {
				isUnknown := func(s verdict.Result) bool { return s.Site == f.Pos && s.Verdict == verdict.Unknown }
				if !slices.ContainsFunc(sites, isUnknown) {
					t.Errorf("large module: %v is not unknown", f.Pos)
				}
			}
			var guessed, settings []string
			for _, g := range guesses {
				guessed, settings = append(guessed, g.Subject), append(settings, g.YAML())
			}
			if slices.Sort(guessed); !slices.Equal(guessed, test.guessed) {
				t.Fatalf("large module: the guessed functions are %q, want %q", guessed, test.guessed)
			}

			if found, _, _ := lint(t, test.rule, strings.Join(settings[1:], ""), src, large); len(found) > 0 {
				t.Errorf("with a guess left: got %v, want no finding", found)
			}
			if found, _, _ := lint(t, test.rule, strings.Join(settings, ""), src, large); !reflect.DeepEqual(found, want) {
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
			found, _, _ := lint(t, test.rule, "", guessable+test.src, large)
			if len(found) != 1 || found[0].Evidence == finding.ByName || !strings.Contains(found[0].Message, test.cited) {
				t.Errorf("got %v, want one finding without a guess that cites %s", found, test.cited)
			}
		})
	}
}
