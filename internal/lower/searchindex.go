package lower

import (
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// indexed reads a call that puts a document into a search engine: of a request that is made
// first, its body; of a builder's chain, the document that it was given; of both and of options,
// whether one tells the document's version.
func (b *builder) indexed(e *catalog.Entry, c *ssa.CallCommon, v *ir.Data) {
	recv, args := ssax.ReceiverAndArgs(c)
	doc := ssaArg(c, e.Entity)
	switch {
	case e.Entity >= 0 && doc != nil:
		v.Whole, v.Item = b.lineage(doc), strings.HasSuffix(ssax.TypeName(doc.Type()), "Req")
	case recv != nil && strings.HasSuffix(ssax.TypeName(recv.Type()), "Request"):
		v.Whole, v.Item = b.lineage(recv), true
	default:
		if x := b.model(c, 12); x != nil {
			v.Whole = b.lineage(x)
		}
	}
	told := false
	for _, a := range args {
		options, _ := ssax.ElementsOf(a)
		told = told || slices.ContainsFunc(options, tellsVersion)
	}
	for call := linkBefore(recv); call != nil && !told; call = linkBefore(recv) {
		told = tellsVersion(call)
		recv, _ = ssax.ReceiverAndArgs(call.Common())
	}
	if told {
		v.Clauses = append(v.Clauses, ir.Clause{Kind: "where", Keys: []string{"version"}})
	}
}

func tellsVersion(option ssa.Value) bool {
	c, ok := option.(*ssa.Call)
	return ok && c.Call.StaticCallee() != nil && heuristic.HasAny(c.Call.StaticCallee().Name(), "Version", "IfSeqNo")
}

// Refilled reports whether nothing is lost with what a write stores: a cache is filled again.
// A search engine's document is a copy too, but one that nobody makes again.
func Refilled(e *ir.Effect) bool { return e.Cache && e.Op != catalog.Index }
