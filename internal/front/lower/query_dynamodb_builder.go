package lower

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// An expressionReader translates the calls of DynamoDB's expression builder to the text that they build:
//
//	expression.Add(expression.Name("total"), expression.Value(n))    ADD #total :v0
//
// It goes from the call x.Update() in the request back to Build, WithUpdate and the actions. An
// update has all the actions that any path adds. A condition must be the same on all paths.
// If a part is not understood, so is the whole expression.
type expressionReader struct {
	*queryReader
	out    *ir.Operands
	failed bool
}

// expression returns the lineage of the expression in a field of the request, given its values and their own lineage.
func (r *expressionReader) expression(values []defs.Value, plain *ir.Lineage) *ir.Lineage {
	if len(values) != 1 {
		return plain
	}
	text, isConstant := r.constant(values[0])
	if !isConstant {
		getter, isBuilt := r.soleCall(values[0])
		if !isBuilt {
			return plain
		}
		r.failed = false
		if text = r.built(getter); r.failed {
			return &ir.Lineage{Sources: ir.FromUnknown}
		}
	}
	out := &ir.Lineage{Sources: ir.FromConst}
	if text != "" {
		out.AddConst(text)
	}
	return out
}

// fail records that a part is not understood, and returns its text.
func (r *expressionReader) fail() string {
	r.failed = true
	return ""
}

// builderCall returns def as a call of the builder, and whether it is one.
func builderCall(def defs.Value) (link, bool) {
	call, _ := ssax.CallOf(def.SSA)
	if call == nil || call.Call.IsInvoke() {
		return link{}, false
	}
	return link{call: &call.Call, at: def}, catalog.IsExpressionBuilder(calleeSymbol(&call.Call).Package)
}

// soleCall returns the call of the builder that v is, apart from the zero that accompanies an error.
func (r *expressionReader) soleCall(v defs.Value) (link, bool) {
	traced := r.tracer.Trace(v)
	r.needsCaller = r.needsCaller || traced.Unbound
	calls := slices.DeleteFunc(slices.Clone(traced.Defs), func(def defs.Value) bool { return isConstant(def.SSA) })
	if len(calls) != 1 || traced.Incomplete {
		return link{}, false
	}
	return builderCall(calls[0])
}

// built returns the text that x.Update() or x.Condition() yields, which is "" if x has none.
func (r *expressionReader) built(getter link) string {
	setter, l := "With"+ssax.CalleeName(getter.call), getter
	for range limit.QueryChain.Max() {
		switch name := ssax.CalleeName(l.call); {
		case name == setter && name == "WithUpdate":
			return r.update(l.arg(0))
		case name == setter:
			return r.operand(l.arg(0))
		case len(l.call.Args) == 0: // NewBuilder
			return ""
		}
		var ok bool
		if l, ok = r.soleCall(l.at.With(l.call.Args[0])); !ok {
			break
		}
	}
	return r.fail()
}

// update returns the actions of an UpdateBuilder. Its copies share them, so a call counts even if its result is unused.
func (r *expressionReader) update(v defs.Value) string {
	var actions []string
	seen := map[defs.Value]bool{}
	for builders := []defs.Value{v}; len(builders) > 0; builders = builders[1:] {
		traced := r.tracer.Trace(builders[0])
		r.needsCaller = r.needsCaller || traced.Unbound
		if traced.Incomplete || r.limits.Exceeds(limit.QueryChain, len(actions), r.symbol) {
			return r.fail()
		}
		for _, def := range slices.Concat(traced.Defs, r.actionsOn(builders[0])) {
			if isEmpty := isConstant(def.SSA) || allocOf(def.SSA) != nil; isEmpty || seen[def] {
				continue
			}
			l, ok := builderCall(def)
			if !ok {
				return r.fail()
			}
			seen[def], builders = true, append(builders, def)
			recv, args := ssax.ReceiverAndArgs(l.call)
			if recv != nil {
				builders = append(builders, def.With(recv))
			}
			if entries := r.assignedMap(l); entries != nil && r.out.Request.Entries == nil {
				r.out.Request.Entries = entries
			} else {
				actions = append(actions, r.fill(catalog.BuilderActions[ssax.CalleeName(l.call)], r.operandsAt(def, args)))
			}
		}
	}
	slices.Reverse(actions)
	return strings.Join(actions, " ")
}

// actionsOn returns the calls with which its function adds to the UpdateBuilder v. It fails if
// a closure, or a helper that returns nothing, may do so.
func (r *expressionReader) actionsOn(v defs.Value) (calls []defs.Value) {
	copies := []ssa.Value{v.SSA}
	for i := 0; i < len(copies); i++ {
		if copies[i].Referrers() == nil {
			continue
		}
		for _, use := range *copies[i].Referrers() {
			var next ssa.Value
			switch use := use.(type) {
			case *ssa.Phi, *ssa.UnOp:
				next = use.(ssa.Value)
			case *ssa.Store:
				next = use.Addr
			case *ssa.MakeClosure:
				r.fail()
			case *ssa.Call:
				if _, ok := builderCall(v.With(use)); ok && use.Call.Args[0] == copies[i] {
					calls = append(calls, v.With(use))
				} else if use.Call.Signature().Results().Len() == 0 {
					r.fail()
				}
			}
			if next != nil && !slices.Contains(copies, next) {
				copies = append(copies, next)
			}
		}
	}
	return calls
}

// assignedMap returns the lineage of the map whose entries the action l assigns, or nil:
//
//	for name, v := range fields { u = u.Set(expression.Name(name), expression.Value(v)) }
func (r *expressionReader) assignedMap(l link) *ir.Lineage {
	iteration := func(arg int) *ssa.Next {
		if wrapper, ok := r.soleCall(l.arg(arg)); ok && len(wrapper.call.Args) == 1 {
			if part, ok := ssax.Unbox(wrapper.call.Args[0]).(*ssa.Extract); ok && part.Index == arg+1 {
				next, _ := part.Tuple.(*ssa.Next)
				return next
			}
		}
		return nil
	}
	if ssax.CalleeName(l.call) != "Set" {
		return nil
	}
	next := iteration(0)
	if next == nil || next != iteration(1) || next.Parent() != l.at.SSA.Parent() {
		return nil
	}
	return r.lineage(l.at.With(next.Iter.(*ssa.Range).X))
}

// operand returns the text of a name, value, function or condition.
func (r *expressionReader) operand(v defs.Value) string {
	if ssax.IsString(ssax.Unbox(v.SSA).Type()) { // as in Contains(name, "x")
		return r.placeholder(v)
	}
	l, ok := r.soleCall(v)
	if !ok || r.failed || r.depth >= limit.SQLNesting.Max() {
		return r.fail()
	}
	r.depth++
	defer func() { r.depth-- }()
	switch name, args := ssax.CalleeName(l.call), l.call.Args; {
	case name == "Name", name == "NameNoDotSplit":
		return r.name(l.arg(0))
	case name == "Value", name == "ValueWithOptions":
		return r.placeholder(l.arg(0))
	case catalog.BuilderSeparators[name] != "":
		more, isListed := ssax.VariadicArgs(args[2])
		r.failed = r.failed || !isListed
		all := r.operandsAt(l.at, slices.Concat(args[:2], more))
		return r.fill(catalog.BuilderForms[name], []string{all[0], strings.Join(all[1:], catalog.BuilderSeparators[name])})
	default:
		return r.fill(catalog.BuilderForms[name], r.operandsAt(l.at, args))
	}
}

func (r *expressionReader) operandsAt(at defs.Value, args []ssa.Value) []string {
	return slicex.Map(args, func(arg ssa.Value) string { return r.operand(at.With(arg)) })
}

// fill returns form with the operands in place of its question marks.
func (r *expressionReader) fill(form string, operands []string) string {
	if form == "" || strings.Count(form, "?") != len(operands) {
		return r.fail()
	}
	for _, operand := range operands {
		form = strings.Replace(form, "?", operand, 1)
	}
	return form
}

// notInName matches a character that would end a name in an expression.
var notInName = regexp.MustCompile(`[^\pL\d_.\[\]]`)

// name returns the text for the attribute that the string v names.
func (r *expressionReader) name(v defs.Value) string {
	parts := r.sqlText(v)
	if len(parts) != 1 || !parts[0].Known {
		return r.fail()
	}
	return "#" + notInName.ReplaceAllString(parts[0].Text, "_")
}

// placeholder returns a new placeholder for v.
func (r *expressionReader) placeholder(v defs.Value) string {
	name := ":v" + strconv.Itoa(len(r.out.Request.Values))
	r.bind(name, v)
	return name
}
