package enginetest

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/affected"
)

// Sides returns the two programs that src describes, as for [NearMiss].
func Sides(src string) (first, second string) {
	return alternatives.ReplaceAllString(src, "$1"), alternatives.ReplaceAllString(src, "$2")
}

// A Change holds two revisions of a program, and the region of the second that the difference affects.
type Change struct {
	Old, Now *Program
	Region   *affected.Region
}

// NewChange analyzes the two revisions.
func NewChange(t testing.TB, settings, old, now string) *Change {
	t.Helper()
	c := &Change{Old: BuildWith(t, settings, old), Now: BuildWith(t, settings, now)}
	c.Region = affected.NewRevision(c.Now.Result).Since(stored(t, affected.NewRevision(c.Old.Result).Outline))
	return c
}

// Run runs a rule on the old revision, and then on the new one, both whole and confined to the
// region. It returns a line for each result and finding. The confined ones are nil if the
// rule would have to run again.
func (c *Change) Run(rule string, run func(*check.Pass)) (old, whole, confined []string) {
	describe := func(p *Program, region *affected.Region, earlier *check.Record) (lines []string, record *check.Record) {
		pass := check.NewPass(rule, p.Result)
		pass.StartRecord(region, earlier)
		if run(pass); !pass.Complete() {
			return nil, nil
		}
		lines = []string{}
		for _, r := range pass.Results() {
			lines = append(lines, fmt.Sprintf("%s %s:%d %s: %v %s %v", rule, r.Function, r.Site.Line, r.Callee, r.Verdict, r.Category, r.Reasons))
		}
		for _, f := range pass.Findings() {
			lines = append(lines, fmt.Sprint(f.Pos, f.Message, f.Flow, f.Chains, f.Tier, f.Evidence))
		}
		return lines, pass.Record()
	}
	old, record := describe(c.Old, nil, nil)
	if record != nil {
		record = stored(c.Now.t, record)
	}
	confined, _ = describe(c.Now, c.Region, record)
	whole, _ = describe(c.Now, nil, nil)
	return old, whole, confined
}

// stored returns x as it would come back from the cache.
func stored[T any](t testing.TB, x *T) *T {
	t.Helper()
	var data bytes.Buffer
	if err := gob.NewEncoder(&data).Encode(x); err != nil {
		t.Fatal(err)
	}
	restored := new(T)
	if err := gob.NewDecoder(&data).Decode(restored); err != nil {
		t.Fatal(err)
	}
	return restored
}
