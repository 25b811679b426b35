package check

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// UnreadLibrary returns a reason if n calls a library that reaches a database or the network,
// and nothing shows what the call does. The reason has the position and name of the callee.
func (p *Pass) UnreadLibrary(n *ir.Node) verdict.Reason {
	if n.Unread() == "" || hasMeaning(n) || len(n.Effects) > 0 {
		return verdict.Reason{}
	}
	if callees := p.Prog.Calls.Resolve(n); len(callees.Symbols) > 0 || callees.Entry != nil {
		return verdict.Reason{}
	}
	return libraryUnresolved(n, n.Unread())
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
			if r := p.result(Site{Kind: s.Kind, At: entry, Calls: s.Calls}); r != nil {
				r.Add(libraryUnresolved(entry.Node, ir.WithoutTypeArgs(s.Calls[i].Func.Symbol)))
			}
			return
		}
	}
}

// UnreadQuery returns a reason if a chain ends in a query whose text is unknown. Such a query
// may write, as INSERT ... RETURNING does.
func UnreadQuery(chain *paths.Chain) verdict.Reason {
	n := chain.Path[len(chain.Path)-1].Node
	for i := range n.Effects {
		if !n.Effects[i].IsUnreadQuery() {
			continue
		}
		resolved, _ := chain.Effects(&n.Effects[i])
		if len(resolved) == 0 || slices.ContainsFunc(resolved, func(e ir.Effect) bool { return e.IsUnreadQuery() }) {
			return verdict.SQLUnresolved.With(n.Text).At(n.Pos.Start())
		}
	}
	return verdict.Reason{}
}
