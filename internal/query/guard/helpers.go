package guard

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
)

// This file follows a condition into the predicates and validators that decide it.

// A Test is a branch or a returned bool.
type Test struct {
	*ir.Predicate
	// Func has the test, and Via leads there from the function in which the search began.
	Func *ir.Func
	Via  []ir.Call
	// Side is the side that lets the work go on, or -1 if that is not known.
	Side int
}

// A result is what a caller requires of a helper.
type result uint8

const (
	anyResult result = iota
	nilError
	trueResult
	falseResult
)

// A helperSearch collects the tests below one condition or call.
type helperSearch struct {
	fd    *code
	tests []Test
	seen  []*ir.Func
}

// TestsOf returns the test that the decision d of f makes, followed by those of its helpers.
func (cd *code) TestsOf(f *ir.Func, d cfg.Decision) []Test {
	return memo.Get(&cd.tests, d, func(d cfg.Decision) []Test {
		s := &helperSearch{fd: cd}
		s.add(Test{Predicate: d.If, Func: f, Side: d.Side})
		return s.tests
	})
}

// TestsBelow returns the tests in the callees of c.
func (cd *code) TestsBelow(c ir.Call) []Test {
	s := &helperSearch{fd: cd}
	s.enter(nil, c, anyResult)
	return s.tests
}

func (s *helperSearch) add(t Test) {
	if t.Predicate == nil {
		return
	}
	s.tests = append(s.tests, t)
	for _, call := range t.Calls {
		want := anyResult
		switch holds := call.OnTrue == (t.Side == 0); {
		case t.Side < 0:
		case call.Kind == ir.TestsSuccess && holds:
			want = nilError
		case call.Kind == ir.TestsBool && holds:
			want = trueResult
		case call.Kind == ir.TestsBool:
			want = falseResult
		}
		s.enter(t.Via, ir.Call{Func: t.Func, Node: t.Func.Node(call.Node)}, want)
	}
}

// enter adds the tests of the callees of c, which must give the result want.
func (s *helperSearch) enter(via []ir.Call, c ir.Call, want result) {
	if c.Node == nil || c.Node.Kind != ir.NodeCall || callsParameter(c.Node) || len(via) == limit.GuardHelpers.Max() {
		return
	}
	callees := s.fd.Callees(c.Func, c.Node)
	if len(callees) > 1 {
		want = anyResult
	}
	for _, f := range callees {
		if s.fd.prog.IR.Own[f.Package] && !slices.Contains(s.seen, f) {
			s.seen = append(s.seen, f)
			s.addBody(append(slices.Clip(via), c), f, want)
		}
	}
}

func (s *helperSearch) addBody(via []ir.Call, f *ir.Func, want result) {
	g := cfg.GraphOf(f)
	var passing []*ir.Node
	for ret := range f.All() {
		if ret.Kind == ir.NodeReturn && mayReturn(f, ret, want) {
			passing = append(passing, ret)
		}
	}
	passes := func(block int) bool {
		return slices.ContainsFunc(passing, func(ret *ir.Node) bool { return g.Follows(block, g.BlockOf(ret)) })
	}
	for _, b := range f.Blocks {
		side := -1
		if len(b.Succs) == 2 && passes(b.Succs[0]) != passes(b.Succs[1]) {
			side = slices.IndexFunc(b.Succs, passes)
		}
		s.add(Test{b.If, f, via, side})
	}
	for _, ret := range passing {
		s.add(Test{ret.Answer().Test, f, via, slices.Index([]result{trueResult, falseResult}, want)})
		s.enter(via, ir.Call{Func: f, Node: f.CallOf(cfg.ReturnedError(f, ret).Key)}, min(want, nilError))
	}
}

// mayReturn reports whether the return statement n of f may give the result want.
func mayReturn(f *ir.Func, n *ir.Node, want result) bool {
	switch answer := cmp.Or(n.Bool.Const, n.Answer().Const); {
	case want == anyResult:
		return true
	case cfg.ReturnedError(f, n).Const == ir.Yes:
		return false
	case want == nilError, answer == ir.Unknown:
		return true
	default:
		return (answer == ir.Yes) == (want == trueResult)
	}
}

// PathFrom returns the path to the function of t, given one to that in which the search began.
func (t Test) PathFrom(path []ir.Call) []ir.Call {
	if len(t.Via) == 0 {
		return path
	}
	return slices.Concat(path[:len(path)-1], t.Via, []ir.Call{{Func: t.Func}})
}

// Delegates reports whether t only tests the bool of a helper whose own tests are listed with it.
func (cd *code) Delegates(t Test) bool {
	n := t.Func.CallOf(t.Key)
	if n == nil || !t.Key.Bool || len(t.Via) == limit.GuardHelpers.Max() {
		return false
	}
	helper := cd.prog.IR.Funcs[n.Static]
	return helper != nil && cd.prog.IR.Own[helper.Package]
}
