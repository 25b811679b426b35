package cfg_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
)

// build analyzes a function with the given body and returns its calls of a and b.
func build(t *testing.T, body string) (f *ir.Func, a, b *ir.Node) {
	t.Helper()
	return callsIn(program(t, body))
}

func program(t *testing.T, body string) *enginetest.Program {
	t.Helper()
	return enginetest.Build(t, `
func a() error { _, err := db.Exec("DELETE FROM a"); return err }
func b() error { _, err := db.Exec("DELETE FROM b"); return err }
func f(x bool, n int) (err error) {`+body+`}`)
}

func callsIn(p *enginetest.Program) (f *ir.Func, a, b *ir.Node) {
	return p.Func("p.f"), p.Call("p.f", "a").Node, p.Call("p.f", "b").Node
}

func TestOrder(t *testing.T) {
	for _, test := range []struct {
		body             string
		before, samePath bool
	}{
		{`a(); return b()`, true, true},
		{`b(); return a()`, false, true},
		{`if x { a() }; return b()`, true, true},
		{`if x { return a() }; return b()`, false, false},
		{`for { if x { a() } else { b() } }`, false, false},
		{`for { b(); if x { a() } }`, false, true},
	} {
		f, a, b := build(t, test.body)
		g := cfg.GraphOf(f)
		if before, same := g.Before(a, b), g.OnSamePath(a, b); before != test.before || same != test.samePath {
			t.Errorf("%s: Before, OnSamePath = %t, %t, want %t, %t", test.body, before, same, test.before, test.samePath)
		}
	}
}

func TestRequiredSide(t *testing.T) {
	for body, want := range map[string]int{
		`if a() != nil { b() }; return`:        0,
		`if a() != nil { return }; return b()`: 1,
		`if a() != nil { a() }; return b()`:    -1,
		`for a() != nil { b() }; return`:       -1,
	} {
		f, a, b := build(t, body)
		if got := cfg.GraphOf(f).RequiredSide(f.BlockOf(a), f.BlockOf(b)); got != want {
			t.Errorf("%s: RequiredSide = %d, want %d", body, got, want)
		}
	}
}

func TestErrorHandling(t *testing.T) {
	type answers struct{ propagates, mustCall, mustSucceed, continues, retries, bFollows bool }
	for _, test := range []struct {
		name, body string
		want       answers
	}{
		{"returned", `if err := a(); err != nil { return err }; return b()`,
			answers{propagates: true, mustCall: true, mustSucceed: true}},
		{"swallowed", `if a() != nil { return nil }; return b()`,
			answers{mustCall: true}},
		{"logged", `if a() != nil { println() }; return b()`,
			answers{mustCall: true, continues: true, bFollows: true}},
		{"through a phi", `if x { err = a() } else { err = b() }; return err`,
			answers{propagates: true}},
		{"overwritten on one path", `err = a(); if x { err = b() }; return err`,
			answers{mustCall: true, bFollows: true}},
		{"kept across a loop", `err = a(); for i := 0; i < n; i++ { b() }; return err`,
			answers{propagates: true, mustCall: true, mustSucceed: true, bFollows: true}},
		{"after another check", `if err := b(); err != nil { return err }; return a()`,
			answers{propagates: true, mustCall: true}},
		{"retried", `for { if a() == nil { return nil }; b() }`,
			answers{propagates: true, mustCall: true, mustSucceed: true, retries: true, bFollows: true}},
		{"carried by a number", `if a() != nil { n = 1 } else { n = 0 }; if n == 1 { return sql.ErrNoRows }; return b()`,
			answers{propagates: true, mustCall: true, mustSucceed: true, continues: true}},
		{"one kind is expected", `if err := a(); err != nil && err != sql.ErrNoRows { return err }; return b()`,
			answers{mustCall: true, continues: true, bFollows: true}},
		{"item skipped", `for i := 0; i < n; i++ { if a() != nil { continue }; b() }; return nil`,
			answers{}},
	} {
		t.Run(test.name, func(t *testing.T) {
			p := program(t, test.body)
			f, a, b := callsIn(p)
			got := answers{
				propagates:  p.Outcomes.PropagatesError(f, a),
				mustCall:    cfg.MustCall(f, a),
				mustSucceed: p.Outcomes.PropagatesError(f, a) && !cfg.MayBypass(f, a),
				continues:   cfg.ContinuesAfterError(f, a),
				retries:     len(cfg.RetryBlocks(f, a)) > 0,
				bFollows:    p.Outcomes.FailureOf(f, a).LeadsTo(func(n *ir.Node) bool { return n == b }),
			}
			if got != test.want {
				t.Errorf("got  %+v\nwant %+v", got, test.want)
			}
		})
	}
}

// TestSolverMatchesSearch checks block order and liveness against a plain search, on
// random graphs with cycles, unreachable blocks and sets of more than one word.
func TestSolverMatchesSearch(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 10 {
		f := &ir.Func{Blocks: make([]ir.Block, 1+random.IntN(150))}
		for i := range f.Blocks {
			f.Nodes = append(f.Nodes, &ir.Node{ID: i})
			f.Blocks[i] = ir.Block{Nodes: []int{i}, If: &ir.Predicate{Key: ir.Key{Kind: ir.KeyParam, Index: i}}}
			for range random.IntN(4) {
				f.Blocks[i].Succs = append(f.Blocks[i].Succs, random.IntN(len(f.Blocks)))
			}
		}
		for i, b := range f.Blocks {
			for _, succ := range b.Succs {
				f.Blocks[succ].Preds = append(f.Blocks[succ].Preds, i)
			}
		}
		g, live := cfg.GraphOf(f), cfg.Liveness(f, func(cfg.LiveNode) bool { return true })
		for from := range f.Blocks {
			reached := slices.Collect(cfg.Reachable(func(b int) []int { return f.Blocks[b].Succs }, from))
			for to := range f.Blocks {
				want := slices.Contains(reached, to)
				if from != to && g.Before(f.Nodes[from], f.Nodes[to]) != want {
					t.Fatalf("Before(%d, %d) = %t", from, to, !want)
				}
				if live[from].In.Has(f.Blocks[to].If.Key) != want {
					t.Fatalf("liveness in block %d of the key read in block %d = %t", from, to, !want)
				}
			}
		}
	}
}

func TestPrecedes(t *testing.T) {
	for body, want := range map[string]bool{
		`a(); return b()`: true,
		`for i := 0; i < n; i++ { a() }; return b()`:                true,
		`for x { for i := 0; i < n; i++ { a() }; b() }; return nil`: true,
		`b(); for x { a() }; return nil`:                            false,
		`for x { b(); a() }; return nil`:                            false,
		`if x { for n > 0 { a() }; return nil }; return b()`:        false,
	} {
		if f, a, b := build(t, body); cfg.GraphOf(f).Precedes(a, b) != want {
			t.Errorf("%s: Precedes is not %t", body, want)
		}
	}
}
