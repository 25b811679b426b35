package lower

import (
	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// hints returns the names that may identify the table of a query: the argument types and
// string constants along its query chain.
func (q *queryReader) hints(links []link) []string {
	var out []string
	add := func(s string) {
		if len(s) > 1 && len(s) <= limit.NameLength.Max() && !heuristic.QueryRequestType.Matches(s) && !q.limits.Exceeds(limit.TableHints, len(out)+1, q.symbol) { // one-letter names are types such as bson.M
			out = append(out, s)
		}
	}
	for i, l := range inCatalog(links) {
		recv, args := ssax.ReceiverAndArgs(l.call)
		local := i == 0 || l.at.In(q.fn)
		for j, a := range args {
			switch {
			case l.entry.Inferred && j != l.entry.Entity: // a session or option
			case l.entry.Clause == "set": // a column and its value do not name the table
			case j == l.entry.Entity && ssax.IsString(a.Type()):
				name, _ := q.constant(l.at.With(a))
				add(name)
			case j == l.entry.Entity:
				argHint(entityArg(l.entry, l.call), add)
			case local:
				argHint(a, add)
			}
		}
		if name, _ := ssax.LoadedField(recv); heuristic.OutboxTable.Matches(name) {
			add(name)
		}
	}
	return out
}

func argHint(a ssa.Value, add func(string)) {
	for {
		switch x := a.(type) {
		case nil:
			return
		case *ssa.MakeInterface:
			a = x.X
			continue
		case *ssa.Const:
			if v := ssax.ConstValue(x); v.Kind == ir.ValueConst && x.Type().String() == "string" {
				add(v.Name)
			}
			return
		case *ssa.UnOp:
			if !ssax.IsContext(x.Type()) {
				add(ssax.TypeName(x.Type()))
			}
			return
		case *ssa.Slice: // variadic arguments
			if al, ok := x.X.(*ssa.Alloc); ok && al.Comment == "varargs" {
				return
			}
		}
		break
	}
	if ssax.IsContext(a.Type()) {
		return
	}
	add(ssax.TypeName(a.Type()))
}
