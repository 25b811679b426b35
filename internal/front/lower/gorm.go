package lower

import (
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// This file reads the clauses whose arguments are column lists or other queries, as in GORM.

// nestedChains returns the chains whose conditions become part of links, as in
// Scopes(pending) and Where(db.Where(a).Or(b)).
func (q *queryReader) nestedChains(links []link) (chains [][]link) {
	for _, l := range inCatalog(links[1:]) {
		if l.arg(0).SSA == nil {
			continue
		}
		if group, ok := ssax.Unbox(l.arg(0).SSA).(*ssa.Call); ok && l.entry.GroupsConditions() {
			chains = append(chains, q.chainEndingIn(l.at.With(group)))
		}
		if l.entry.Clause != "scope" {
			continue
		}
		args, _ := ssax.VariadicArgs(l.arg(0).SSA)
		for _, arg := range args {
			if ssax.IsFunc(arg.Type()) {
				for _, def := range q.tracer.Trace(l.at.With(arg)).Defs {
					chains = append(chains, q.returnedChains(def)...)
				}
			}
		}
	}
	return chains
}

// returnedChains returns the chains that end in a result of the function or closure v.
func (q *queryReader) returnedChains(v defs.Value) (chains [][]link) {
	fn := ssax.FuncOf(v.SSA)
	if fn == nil || fn.Signature.Results().Len() != 1 {
		return nil
	}
	for ret := range ssax.Returns(fn) {
		for _, def := range q.tracer.Trace(v.With(ret.Results[0])).Defs {
			chains = append(chains, q.chainEndingIn(def))
		}
	}
	return chains
}

// chainEndingIn returns the chain whose last call is v, or nil if v is no call.
func (q *queryReader) chainEndingIn(v defs.Value) []link {
	call, ok := v.SSA.(*ssa.Call)
	if !ok {
		return nil
	}
	return q.chainFrom(link{call: &call.Call, entry: q.entries.of(&call.Call), at: v})
}

// selectColumns records in v the columns that select and omit clauses choose for a write.
func selectColumns(links []link, v *ir.Operands) {
	for _, l := range inCatalog(links[1:]) {
		_, args := ssax.ReceiverAndArgs(l.call)
		switch {
		case l.optional:
		case l.entry.Clause == "select":
			v.Only = append(v.Only, columnList(args)...)
		case l.entry.Clause == "omit":
			v.Except = append(v.Except, columnList(args)...)
		}
	}
}

// columnList returns the columns that strings and slice literals name, or nil if some are
// not known.
func columnList(args []ssa.Value) (names []string) {
	for _, arg := range args {
		list, ok := sliceLiteral(ssax.Unbox(arg))
		if !ok {
			list = []ssa.Value{arg}
		}
		for _, x := range list {
			name := ssax.ConstText(x)
			if name == "" || strings.ContainsAny(name, "*, ") {
				return nil
			}
			names = append(names, name)
		}
	}
	return names
}
