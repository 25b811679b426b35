package facts

import (
	"fmt"
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
)

// This file finds the code that takes some errors of a failed statement for a success. If a fix puts
// that statement into one transaction with earlier writes, their rollback would go unreported.
//
// A function forgives if it tests which error it has, and then treats it more lightly on one path than
// on another. Logging all errors, or mapping each to a failure, does not forgive. Discarding the message is
// lighter than having it delivered again, since only a redelivery restores the earlier writes.

// ForgivenAt returns the call, that of s or one in a caller, after which the failure of a statement at
// or below s may be forgiven. A call whose consequences are not known counts as such.
func ForgivenAt(s *edit.Site) (call Forgiver, found bool) {
	q := Of(s.Package)
	for _, c := range operationOf(s) {
		if at := q.forgivenAt([]ir.Call{c}, map[[2]ir.Call]bool{}); at != nil {
			return Forgiver{at.Text, at.Pos.Start()}, true
		}
	}
	return Forgiver{}, false
}

// PublishForgivenAt is like [ForgivenAt] for an outage at the publish s. It examines only the
// callers, since a fix changes what the function of s does then.
func PublishForgivenAt(s *edit.Site) (call Forgiver, found bool) {
	q := Of(s.Package)
	for _, c := range operationOf(s) {
		if !slices.Contains(memo.Get(&q.reactions, [2]ir.Call{c}, q.reactionsTo).ends, returnsError) {
			continue // no caller is known to get the error
		}
		if at := q.forgivenAbove([]ir.Call{c}, map[[2]ir.Call]bool{}); at != nil {
			return Forgiver{at.Text, at.Pos.Start()}, true
		}
	}
	return Forgiver{}, false
}

// A Forgiver is a call whose error may be taken for a success.
type Forgiver struct {
	Name string
	Pos  token.Position
}

func (f Forgiver) String() string {
	return fmt.Sprintf("%s (%s)", f.Name, edit.Place(f.Pos))
}

// forgivenAt examines the first call of path, and then the calls that get the error of its function.
func (p *Program) forgivenAt(path []ir.Call, seen map[[2]ir.Call]bool) *ir.Node {
	// A callback is evaluated together with the helper that runs it, which may drop its error.
	key := [2]ir.Call{path[0]}
	isFunc := func(arg *ir.Value) bool { return len(p.prog.Calls.DirectFuncs(arg, path[0].Func.Symbol)) > 0 }
	if len(path) > 1 && slices.ContainsFunc(path[0].Node.Args, isFunc) {
		key[1] = path[1]
	}
	if seen[key] {
		return nil
	}
	seen[key] = true
	general := memo.Get(&p.reactions, key, p.reactionsTo)
	if !general.IsKnown || general.isExamined && p.treatsLightly(path, general) {
		return path[0].Node
	}
	if !slices.Contains(general.ends, returnsError) && !slices.Contains(general.ends, unclear) {
		return nil
	}
	return p.forgivenAbove(path, seen)
}

// forgivenAbove examines the calls that get the error of the first function of path.
func (p *Program) forgivenAbove(path []ir.Call, seen map[[2]ir.Call]bool) *ir.Node {
	for _, caller := range p.errorReceivers(path[0].Func) {
		if !caller.Node.ErrResult {
			continue
		}
		if at := p.forgivenAt(slices.Concat([]ir.Call{caller}, path), seen); at != nil {
			return at
		}
	}
	return nil
}

// errorReceivers returns the calls of f that would see its error in production.
func (p *Program) errorReceivers(f *ir.Func) (calls []ir.Call) {
	for _, caller := range p.prog.Calls.Edges().Callers[f] {
		switch n := caller.Node; {
		case n.Kind != ir.NodeCall, n.ErrIgnored: // as with go f() or _ = f()
		case strings.HasSuffix(n.Pos.File, "_test.go"):
		default:
			calls = append(calls, caller)
		}
	}
	return calls
}

// FallbackOf returns a write, publish or request that a caller makes only if the call of s fails with certain
// errors. What a caller does for all errors alike is no fallback for that call.
func FallbackOf(s *edit.Site) (call Forgiver, found bool) {
	q := Of(s.Package)
	for _, c := range operationOf(s) {
		if at := q.fallbackAbove([]ir.Call{c}, map[ir.Call]bool{}); at != nil {
			return Forgiver{at.Text, at.Pos.Start()}, true
		}
	}
	return Forgiver{}, false
}

// fallbackAbove examines the calls that get the error of the last call of path from its first function.
func (p *Program) fallbackAbove(path []ir.Call, seen map[ir.Call]bool) *ir.Node {
	if ends := memo.Get(&p.reactions, [2]ir.Call{path[0]}, p.reactionsTo).ends; !slices.Contains(ends, returnsError) && !slices.Contains(ends, unclear) {
		return nil
	}
	for _, caller := range p.errorReceivers(path[0].Func) {
		if seen[caller] || !caller.Node.ErrResult {
			continue
		}
		seen[caller] = true
		longer := slices.Concat([]ir.Call{caller}, path)
		if memo.Get(&p.reactions, [2]ir.Call{caller}, p.reactionsTo).isExamined {
			failed := p.prog.Outcomes.Ask(outcome.Question{Path: longer, Outcome: outcome.Fails, Error: outcome.AnyError})
			succeeded := p.prog.Outcomes.After(longer[:1], outcome.Succeeds)
			for _, c := range caller.Func.CallSites() {
				at := []ir.Call{c}
				if c == caller || !p.reachable(at).Any(WritesStore|Publishes|CallsOut) || succeeded.Runs(at) != outcome.Never {
					continue
				}
				if runs := failed.Runs(at); runs != outcome.Never && runs != outcome.Always {
					return c.Node
				}
			}
		}
		if at := p.fallbackAbove(longer, seen); at != nil {
			return at
		}
	}
	return nil
}

// reactionsTo returns what follows any error of a path with one or two calls.
func (p *Program) reactionsTo(calls [2]ir.Call) *Failure {
	path, f := calls[:], &Failure{IsKnown: true}
	if calls[1].Node == nil {
		path = path[:1]
	}
	p.follow(f, path, outcome.AnyError, view{})
	return f
}

// treatsLightly reports whether the first function of path may treat the failure of a statement or
// publish at its end less seriously than some other error. general holds the reactions to all errors.
func (p *Program) treatsLightly(path []ir.Call, general *Failure) bool {
	worst := ignores
	for _, r := range general.ends {
		worst = max(worst, min(r, acts)) // the other ways to report a failure are as good
	}
	isLighter := func(r reaction) bool { return r < worst }
	if !slices.ContainsFunc(general.ends, isLighter) {
		return false
	}
	// The lighter path may be for an error that no statement causes, such as that of a validation.
	last := len(path) - 1
	statements, kind := memo.Get(&p.statements, path[last], p.statementsBelow), outcome.Refusal
	if effects := p.reachable(path[last:]); effects.Any(Publishes) && !effects.Any(WritesStore) {
		statements, _ = p.pathsTo(path[last], Publishes)
		kind = outcome.UsualError
	}
	refused := &Failure{IsKnown: statements != nil}
	for _, rest := range statements {
		p.follow(refused, slices.Concat(path[:last], rest), kind, view{})
	}
	return !refused.IsKnown || slices.ContainsFunc(refused.ends, isLighter)
}
