// Package poisonretryfix repairs the findings of poisonretry.
package poisonretryfix

import (
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Fix rejects a message that cannot be decoded, instead of requeuing it.
func Fix(p *edit.Package, f *finding.Finding) []finding.Fix {
	if f.Category != category.Unbounded {
		return nil
	}
	s := p.Site(f.Pos)
	if s == nil || !f.Undecodable || !isPermanent(p.CallAt(f.Flow[0].Pos)) {
		return fix.Decline("the failure may be temporary, so the number of attempts is your choice")
	}
	method, selector := s.Method(s.Call)
	if method == nil {
		return fix.Decline("a helper requeues the message")
	}
	edits := s.Edits()
	receiver := s.Info.TypeOf(selector.X)
	switch entry, terminate := entryOf(s, method, receiver), terminator(s, receiver); {
	case entry.Kind == catalog.Nack && entry.Requeue >= 0 && s.Source(s.Call.Args[entry.Requeue]) == "true" &&
		!slices.ContainsFunc(s.Call.Args[:entry.Requeue], func(arg ast.Expr) bool { return s.Source(arg) != "false" }): // not for several messages
		edits.Replace(s.Call.Args[entry.Requeue], "false")
	case entry.Kind == catalog.Requeue && terminate != "" && len(s.Call.Args) == 0:
		edits.Replace(selector.Sel, terminate)
	default:
		return fix.Decline(f.Callee + " has no direct counterpart that rejects this one message")
	}
	return edits.Unsafe("reject the message that cannot be decoded", "the message may be discarded, unless the broker keeps it as a dead letter")
}

// isPermanent reports whether a call that decodes a message, which may be nil, fails only because of the message.
func isPermanent(decode *edit.Site) bool { return decode != nil && facts.DecodesOffline(decode) }

// entryOf returns the catalog entry of a method, or the zero Entry.
func entryOf(s *edit.Site, method *types.Func, receiver types.Type) catalog.Entry {
	for _, symbol := range ssax.CatalogSymbols(method, receiver) {
		if e, ok := facts.Of(s.Package).Catalog().Function(symbol); ok {
			return e
		}
	}
	return catalog.Entry{}
}

// terminator returns the name of the first method of a message that ends its redelivery, or "".
func terminator(s *edit.Site, message types.Type) string {
	for method := range types.NewMethodSet(message).Methods() {
		if e := entryOf(s, method.Obj().(*types.Func), message); e.Kind == catalog.Nack && e.OnError == ir.Skip {
			return e.Symbol.Name
		}
	}
	return ""
}
