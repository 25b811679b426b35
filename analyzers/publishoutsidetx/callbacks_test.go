package publishoutsidetx

import (
	"slices"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A field holds one function at a time, although the program puts several there.
func TestFunctionInField(t *testing.T) {
	const jobs = `
type Job struct{ run func(string) error }
func Jobs() []*Job { return []*Job{{run: save}, {run: send}} }
func (j *Job) step(id string) { j.run(id) }
`
	for body, want := range map[string]bool{
		`j.run(id); j.run(id)`:   false,
		`j.step(id); j.step(id)`: false,
		`go func() { f := func() { j.run(id) }; f(); for id != "" { f() } }()`: false,
		`j.run(id); other.run(id)`:   true,
		`j.step(id); other.step(id)`: true,
		`save(id); j.step(id)`:       true,
	} {
		p := enginetest.BuildWith(t, factSettings, factDeclarations+jobs+"func Do(j, other *Job, id string) { "+body+" }")
		if found := check.Findings(Name, Run, p.Result, nil); (len(found) > 0) != want {
			t.Errorf("%s: got %d findings, want some = %t", body, len(found), want)
		}
	}
}

// The rounds of a worker are separate, although one publishes and the one before has written.
func TestRoundsOfField(t *testing.T) {
	const src = `
type Job struct{ run func(string) error }
func New(kind int) *Job { return &Job{run: func(id string) error { if id == "" { return save(id) }; return send(id) }} }
func (j *Job) Run(id string) { go func() { f := func() { j.run(id) }; f(); for id != "" { f() } }() }`
	if found := check.Findings(Name, Run, enginetest.BuildWith(t, factSettings, factDeclarations+src).Result, nil); len(found) > 0 {
		t.Errorf("got %v, want no finding", found)
	}
}

// A function that only runs its argument is no publisher that a team could declare as best-effort.
func TestAcceptNamesPublisher(t *testing.T) {
	const helpers = `
func retry(attempt func() error) error { if attempt() == nil { return nil }; return attempt() }
func announce(id string) error { return send(id) }
`
	for _, publish := range []string{
		`return retry(func() error { return announce(id) })`,
		`var g errgroup.Group; g.Go(func() error { return announce(id) }); return g.Wait()`,
	} {
		src := factDeclarations + helpers + `func Do(id string) error { if err := save(id); err != nil { return err }; ` + publish + ` }`
		found := check.Findings(Name, Run, enginetest.BuildWith(t, factSettings, src).Result, nil)
		if len(found) != 1 {
			t.Fatalf("%s: got %d findings, want 1", publish, len(found))
		}
		var offered []string
		for _, s := range found[0].Statements {
			if s.Kind == finding.LossyPublisher && s.Condition != "" {
				offered = append(offered, s.Subjects...)
			}
		}
		if want := []string{"p.announce", "p.send"}; !slices.Equal(slices.Compact(offered), want) {
			t.Errorf("%s: got %q, want %q", publish, offered, want)
		}
	}
}
