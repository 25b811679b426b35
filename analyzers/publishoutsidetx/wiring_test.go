package publishoutsidetx

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

const wiredService = `package main;` + declarations + `
type sender interface{ send(id string) }
type quiet struct{}
func (quiet) send(string) {}
func tell(id string) { ch.Publish("", "paid", false, false, amqp.Publishing{Body: []byte(id)}) }

type service struct{ out sender }
func newService(out sender) *service { return &service{out: out} }
func (s *service) pay(id string) { if save(id) == nil && s.out == nil { tell(id) } }

type optional struct{ out *amqp.Channel }
func (o *optional) with(out *amqp.Channel) { o.out = out }
func (o *optional) pay(id string) { if save(id) == nil && o.out != nil { tell(id) } }
`

// A publish is not reported if the way that main builds its service keeps it from running.
func TestWiring(t *testing.T) {
	for main, runs := range map[string]bool{
		`new(optional).pay("")`:                     false,
		`o := new(optional); o.with(ch); o.pay("")`: true,

		`newService(quiet{}).pay("")`:                                             false,
		`newService(quiet{}).pay(""); newService(nil).pay("")`:                    true,
		`newService(quiet{}).pay(""); new(service).pay("")`:                       true,
		`s := newService(quiet{}); s.out = nil; s.pay("")`:                        true,
		`s := newService(quiet{}); *s = service{}; s.pay("")`:                     true,
		`var out sender; if db != nil { out = quiet{} }; newService(out).pay("")`: true,
		`var app struct{ s service }; app.s.pay(""); newService(quiet{})`:         true,
		`make([]service, 1)[0].pay(""); newService(quiet{})`:                      true,
	} {
		pass := check.NewPass(Name, enginetest.Build(t, wiredService+"func main() { "+main+" }").Result)
		Run(pass)
		if got := len(pass.Findings()); (got > 0) != runs {
			t.Errorf("%s: got %d findings, want some: %t", main, got, runs)
		}
		for _, r := range pass.Results() {
			if r.Callee == "tell" && r.Verdict == verdict.Safe {
				t.Errorf("%s: the call in %s is safe", main, r.Function)
			}
		}
	}
}

func TestImplementationChosenByName(t *testing.T) {
	const src = wiredService + `
type loud struct{}
func (loud) send(id string) { tell(id) }
var serve func(func(id string))
func main() {
	all := map[string]sender{"quiet": quiet{}, "loud": loud{}}
	out := all["NAME"]
	serve(func(id string) { if save(id) == nil { out.send(id) } })
}`
	for name, want := range map[string]int{"quiet": 0, "loud": 1} {
		if got := Check(enginetest.Build(t, strings.Replace(src, "NAME", name, 1)).Result, nil); len(got) != want {
			t.Errorf("%s: got %d findings, want %d", name, len(got), want)
		}
	}
}

func TestForwardedFlag(t *testing.T) {
	const src = `
func finish(id string, announce bool) error { if announce { return send(id) }; return nil }
func complete(id string, announce bool) error { return finish(id, announce) }
`
	for flag, want := range map[string]int{"false": 0, "true": 1, `other != ""`: 1} {
		if got := answers(t, "", src+do("save(id)", "complete(id, "+flag+")")); len(got) != want {
			t.Errorf("%s: got %d candidates, want %d", flag, len(got), want)
		}
	}
}
