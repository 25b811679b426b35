package check

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// UnreadLibrary returns a reason if n calls a library that may write to a store,
// and nothing shows what the call does. The reason has the position and name of the callee.
func (p *Pass) UnreadLibrary(n *ir.Node) verdict.Reason {
	if n.Unread() == "" || !p.isOpaque(n) {
		return verdict.Reason{}
	}
	return libraryUnresolved(n, n.Unread())
}

// UnreadService returns a reason if n calls another service, and it is not known whether that
// changes anything.
func (p *Pass) UnreadService(n *ir.Node) verdict.Reason {
	if !n.CallsService() || len(n.Effects) > 0 || !p.isOpaque(n) {
		return verdict.Reason{}
	}
	return verdict.ActionUnresolved.With(n.Text).At(n.Pos.Start())
}

// UnlistedMethod returns a reason if n calls a broker's client, and nothing says whether that sends or settles a message.
func (p *Pass) UnlistedMethod(n *ir.Node) verdict.Reason {
	if n.UnlistedMethod() == "" {
		return verdict.Reason{}
	}
	why := verdict.MethodUnlisted.With(n.Text).At(n.Pos.Start())
	why.Symbol = n.UnlistedMethod()
	return why
}

// UnlistedMethodAlong is like UnlistedMethod for any call that the functions of path make.
func (p *Pass) UnlistedMethodAlong(path []ir.Call) verdict.Reason {
	return first(path, func(at ir.Call) verdict.Reason {
		return first(at.Func.CallSites(), func(other ir.Call) verdict.Reason { return p.UnlistedMethod(other.Node) })
	})
}

// isOpaque reports whether neither a description nor a body says what n does.
func (p *Pass) isOpaque(n *ir.Node) bool {
	callees := p.Prog.Calls.Resolve(n)
	return !hasMeaning(n) && len(callees.Symbols) == 0 && callees.Entry == nil
}

func libraryUnresolved(n *ir.Node, callee string) verdict.Reason {
	why := verdict.LibraryUnresolved.With(callee).At(n.Pos.Start())
	why.Symbol = callee
	return why
}

// addLibraryWrite records the call by which the user's code enters a third party's, if s is a
// write in there that is not safe. The source of a library shows too little of one call to
// report it.
func (p *Pass) addLibraryWrite(s Site) {
	own := p.Prog.IR.Own
	if s.Kind != verdict.Write || !p.Prog.IR.Whole || own[s.At.Func.Package] {
		return
	}
	for i := slices.Index(s.Calls, s.At); i > 0; i-- {
		if entry := s.Calls[i-1]; own[entry.Func.Package] && entry.Node.Pos.Line > 0 {
			why := libraryUnresolved(entry.Node, ir.WithoutTypeArgs(s.Calls[i].Func.Symbol))
			p.decide(decision{site: Site{Kind: s.Kind, At: entry, Calls: s.Calls}, reason: why})
			return
		}
	}
}

// UnreadQuery returns a reason if a chain ends in a query whose text is unknown. Such a query
// may write, as INSERT ... RETURNING does. For a query that runs a known routine, it returns
// the verdict on that.
func (p *Pass) UnreadQuery(chain *paths.Chain) verdict.Reason {
	n := chain.Path[len(chain.Path)-1].Node
	for i := range n.Effects {
		if !n.Effects[i].IsUnreadQuery() {
			continue
		}
		resolved, _ := chain.Effects(&n.Effects[i])
		if len(resolved) == 1 {
			if why, known := p.Prog.Store.RoutineReason(&resolved[0], chain); known {
				return why
			}
		}
		if len(resolved) == 0 || slices.ContainsFunc(resolved, func(e ir.Effect) bool { return e.IsUnreadQuery() }) {
			return verdict.SQLUnresolved.With(n.Text).At(n.Pos.Start())
		}
	}
	return verdict.Reason{}
}
