package lower

import (
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file finds the values that differ between two instances of a service, or two connections to it.

// localityOf returns what v itself is specific to.
func (lb *lineageBuilder) localityOf(v ssa.Value) ir.Locality {
	switch g, isGlobal := v.(*ssa.Global); {
	case namesInstance(v), isGlobal && slices.ContainsFunc(lb.inits[g], differsInEachProcess):
		return ir.OfInstance
	case namesPeer(v):
		return ir.OfConnection
	}
	return 0
}

// namesInstance reports whether v asks for the host or process, or for a variable of the environment that holds its name.
func namesInstance(v ssa.Value) bool {
	call, _ := ssax.CallOf(v)
	if call == nil {
		return false
	}
	args := call.Call.Args
	return catalog.InstanceFuncs.Has(calleeSymbol(&call.Call).String()) ||
		len(args) > 0 && catalog.InstanceVariables.Has(ssax.ConstText(args[0]))
}

// namesPeer reports whether v reads the address from which a request has come.
func namesPeer(v ssa.Value) bool {
	if field, owner := ssax.SelectedField(v); field == "RemoteAddr" {
		return ssax.QualifiedName(owner.Type()) == "net/http.Request"
	}
	call, _ := ssax.CallOf(v)
	return call != nil && (catalog.PeerFuncs.Has(calleeSymbol(&call.Call).Unversioned().String()) ||
		catalog.PeerHeaders.Has(strings.ToLower(headerReadByCall(call))))
}

// differsInEachProcess reports whether v, the initial value of a global, is a text or number that is generated or names the instance:
//
//	var worker = fmt.Sprint(hostname(), os.Getpid())
func differsInEachProcess(v ssa.Value) bool {
	if _, isBasic := v.Type().Underlying().(*types.Basic); !isBasic { // only a part of it may differ
		return false
	}
	differs := func(v ssa.Value) bool {
		call, _ := ssax.CallOf(v)
		return namesInstance(v) || call != nil && ssax.IsNondeterministic(ssax.CalledFunc(&call.Call))
	}
	return cfg.Reaches(differs, computedFrom, v)
}

// computedFrom returns the operands of v, the elements of an array, or the first results of a function.
func computedFrom(v ssa.Value) (inputs []ssa.Value) {
	switch v := v.(type) {
	case *ssa.Function:
		for ret := range ssax.Instrs[*ssa.Return](v) {
			inputs = append(inputs, ret.Results[:min(1, len(ret.Results))]...)
		}
	case *ssa.Alloc:
		return ssax.ArrayElements(v)
	case ssa.Instruction:
		for _, operand := range v.Operands(nil) {
			if *operand != nil {
				inputs = append(inputs, *operand)
			}
		}
	}
	return inputs
}
