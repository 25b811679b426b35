package lower

import (
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/limit"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// indexOperands describes a write to a search index: the document, and whether an
// option makes the write conditional on its version.
func (q *queryReader) indexOperands(e *catalog.Entry, c *ssa.CallCommon, v *ir.Operands) {
	recv, args := ssax.ReceiverAndArgs(c)
	doc := argAt(c, e.Entity)
	switch {
	case e.Entity >= 0 && doc != nil:
		v.Whole, v.InRequest = q.deps.lineage(doc), strings.HasSuffix(ssax.TypeName(doc.Type()), "Req")
	case recv != nil && strings.HasSuffix(ssax.TypeName(recv.Type()), "Request"):
		v.Whole, v.InRequest = q.deps.lineage(recv), true
	default:
		if x := q.model(c, limit.IndexChain); x != nil {
			v.Whole = q.deps.lineage(x)
		}
	}
	versioned := false
	for _, a := range args {
		options, _ := ssax.VariadicArgs(a)
		versioned = versioned || slices.ContainsFunc(options, isVersionOption)
	}
	for call := prevInChain(recv); call != nil && !versioned; call = prevInChain(recv) {
		versioned = isVersionOption(call)
		recv, _ = ssax.ReceiverAndArgs(call.Common())
	}
	if versioned {
		v.Clauses = append(v.Clauses, ir.Clause{Kind: "where", Keys: []string{"version"}})
	}
}

func isVersionOption(option ssa.Value) bool {
	c, ok := option.(*ssa.Call)
	return ok && c.Call.StaticCallee() != nil && heuristic.VersionOption.Matches(c.Call.StaticCallee().Name())
}

// IsExpendable reports whether losing the write is harmless, as with a cache. A
// search document is also a copy, but it is not rebuilt on demand.
func IsExpendable(e *ir.Effect) bool { return e.IsAuxiliary() && e.Op != catalog.Index }
