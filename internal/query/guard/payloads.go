package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// Payloads returns the types into which the message of chain is decoded, innermost first.
func (fd *branchFinder) Payloads(chain *paths.Chain) (all []*ir.Payload) {
	for _, at := range slices.Backward(chain.Path) {
		all = append(all, memo.Get(&fd.decoded, at, fd.decodedBefore)...)
	}
	// A dispatcher may have decoded it already.
	handler := chain.Path[0].Func
	for i, param := range handler.Params {
		p, value := handler.PayloadNamed(param.Type), ir.LineageRef{Kind: ir.RefParam, Index: i}
		if p != nil && fd.tracer.At(chain.Path[:1], &ir.Lineage{Refs: []ir.LineageRef{value}}).Has(ir.FromMessage) {
			all = append(all, p)
		}
	}
	return all
}

// decodedBefore returns the payloads that the function of a call has decoded from the message by then, latest first.
func (fd *branchFinder) decodedBefore(at ir.Call) (found []*ir.Payload) {
	f := at.Func
	if len(f.Payloads) == 0 {
		return nil
	}
	for n := range f.Calls() {
		names := fd.decodedTypes(n)
		if len(names) == 0 || !cfg.GraphOf(f).AlwaysPrecedes(n, at.Node) {
			continue
		}
		if from := fd.tracer.OfArgs(f, n); !from.Has(ir.FromMessage) || from&(ir.FromStored|ir.FromRemote) != 0 {
			continue
		}
		for _, name := range names {
			if p := f.PayloadNamed(name); p != nil {
				found = append(found, p)
			}
		}
	}
	slices.Reverse(found)
	return found
}

// decodedTypes returns the types that n may fill if it calls the decoder of a library, or a helper around one.
func (fd *branchFinder) decodedTypes(n *ir.Node) (names []string) {
	decodes := func(m *ir.Node) bool {
		return fd.prog.IR.Funcs[m.Static] == nil && heuristic.DecodeFunc.Matches(heuristic.Unqualified(m.Text))
	}
	switch helper := fd.prog.IR.Funcs[n.Static]; {
	case decodes(n):
	case helper != nil && fd.prog.Summary.Reach(n.Static) == 0 && helper.Any(decodes):
		names = slices.Clone(helper.Results)
	default:
		return nil
	}
	for _, arg := range n.Args {
		if arg != nil {
			names = append(names, arg.Type)
		}
	}
	return names
}
