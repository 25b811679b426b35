package lower

import (
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/limit"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// hints returns the names that may identify the table of c: the argument types and
// string constants along its query chain.
func (q *queryReader) hints(c *ssa.CallCommon) []string {
	var out []string
	add := func(s string) {
		if len(s) > 1 && len(s) <= limit.NameLength.Max() && !heuristic.QueryRequestType.Matches(s) && !q.limits.Exceeds(limit.TableHints, len(out)+1, q.symbol) { // one-letter names are types such as bson.M
			out = append(out, s)
		}
	}
	q.chainHints(c, limit.QueryChain.Max(), add)
	return out
}

func (q *queryReader) chainHints(c *ssa.CallCommon, depth int, add func(string)) {
	if q.exhausted(limit.QueryChain, depth) {
		return
	}
	recv, args := ssax.ReceiverAndArgs(c)
	if e := q.entries.of(c); e == nil || e.Clause != "set" { // the arguments of a set clause do not name the table
		for _, a := range args {
			argHint(a, add)
		}
	}
	if recv == nil {
		return
	}
	for {
		if x := prevInChain(recv); x != nil {
			if q.entries.has(x) {
				q.chainHints(x.Common(), depth-1, add)
			}
			return
		}
		if f, ok := recv.(*ssa.UnOp); ok {
			if a, ok := f.X.(*ssa.FieldAddr); ok {
				if name := ssax.FieldName(a.X.Type(), a.Field); heuristic.OutboxTable.Matches(name) {
					add(name)
				}
			}
			return
		}
		if e, ok := recv.(*ssa.Extract); ok {
			recv = e.Tuple
			continue
		}
		return
	}
}

func argHint(a ssa.Value, add func(string)) {
	for {
		switch x := a.(type) {
		case *ssa.MakeInterface:
			a = x.X
			continue
		case *ssa.Const:
			if v := ssax.ConstValue(x); v.Kind == ir.ValueConst && x.Type().String() == "string" {
				add(v.Name)
			}
			return
		case *ssa.UnOp:
			if !IsContext(x.Type()) {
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
	if IsContext(a.Type()) {
		return
	}
	add(ssax.TypeName(a.Type()))
}

// EntityName returns the first hint that is not a SQL fragment, or "".
func EntityName(hints []string) string {
	for _, h := range hints {
		if !strings.ContainsAny(h, " ?=") {
			return h
		}
	}
	return ""
}

// TargetsOutbox reports whether the table of e is configured as an outbox or named
// like one.
func TargetsOutbox(e *ir.Effect) bool {
	return e.Outbox || heuristic.OutboxTable.Matches(e.Table) || heuristic.OutboxTable.Find(e.Hints...).OK()
}
