package lower

import (
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// indexOperands describes a write to a search index: the document, and whether an
// option makes the write conditional on its version.
func (q *queryReader) indexOperands(links []link, v *ir.Operands) {
	e, c := links[0].entry, links[0].call
	recv, args := ssax.ReceiverAndArgs(c)
	doc := argAt(c, e.Entity)
	switch {
	case doc != nil:
		v.Whole, v.InRequest = q.deps.lineage(doc), strings.HasSuffix(ssax.TypeName(doc.Type()), "Req")
	case recv != nil && strings.HasSuffix(ssax.TypeName(recv.Type()), "Request"):
		v.Whole, v.InRequest = q.deps.lineage(recv), true
	default:
		if x, ok := model(links); ok {
			v.Whole = q.lineage(x)
		}
	}
	versioned := false
	for _, a := range args {
		options, _ := ssax.VariadicArgs(a)
		versioned = versioned || slices.ContainsFunc(options, isVersionOption)
	}
	for _, l := range links[1:] {
		versioned = versioned || isVersionOption(l.at.SSA)
	}
	if versioned {
		v.Clauses = append(v.Clauses, ir.Clause{Kind: "where", Keys: []string{"version"}})
	}
}

func isVersionOption(option ssa.Value) bool {
	c, ok := option.(*ssa.Call)
	return ok && c.Call.StaticCallee() != nil && heuristic.VersionOption.Matches(c.Call.StaticCallee().Name())
}
