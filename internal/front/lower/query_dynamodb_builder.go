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

// An expressionReader translates the calls of DynamoDB's expression builder to the text that they build,
// so that later stages need only understand text. This request has the update "ADD #total :v0":
//
//	u := expression.Add(expression.Name("total"), expression.Value(n))
//	x, err := expression.NewBuilder().WithUpdate(u).Build()
//	input.UpdateExpression = x.Update()
//
// The reader follows receivers from x.Update() back to WithUpdate, and translates the argument. An update
// consists of actions (Set, Add, Delete, Remove), and gets all those that any path adds. A condition must be
// the same on all paths. If any part is not understood, the whole expression is unknown.
type expressionReader struct {
	*queryReader
	out    *ir.Operands // receives the values of the placeholders
	failed bool         // a part of the current expression was not understood
}

// expression returns the text of an expression as a constant lineage. values holds what is assigned to
// the expression's field of the request. Unless that is one constant or one result of the builder,
// expression returns fallback.
func (r *expressionReader) expression(values []defs.Value, fallback *ir.Lineage) *ir.Lineage {
	if len(values) != 1 {
		return fallback
	}
	text, isConstant := r.constant(values[0])
	if !isConstant {
		getter, isBuilt := r.soleCall(values[0])
		if !isBuilt {
			return fallback
		}
		r.failed = false
		if text = r.builtText(getter); r.failed {
			return &ir.Lineage{Sources: ir.FromUnknown}
		}
	}
	out := &ir.Lineage{Sources: ir.FromConst}
	if text != "" {
		out.AddConst(text)
	}
	return out
}

// fail marks the current expression as not understood. It returns "" for the caller to return as its text.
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
	return link{call: &call.Call, at: def}, catalog.ExpressionBuilders.Has(calleeSymbol(&call.Call).Package)
}

// soleCall returns the call of the builder that defines v, and whether that is the only definition.
// Constants are ignored, such as the zero value in: return expression.Expression{}, err.
func (r *expressionReader) soleCall(v defs.Value) (link, bool) {
	traced := r.tracer.Trace(v)
	r.needsCaller = r.needsCaller || traced.Unbound
	calls := slices.DeleteFunc(slices.Clone(traced.Defs), func(def defs.Value) bool { return isConstant(def.SSA) })
	if len(calls) != 1 || traced.Incomplete {
		return link{}, false
	}
	return builderCall(calls[0])
}

// builtText returns the text that x.Update() or x.Condition() yields, which is "" if x has none.
func (r *expressionReader) builtText(getter link) string {
	setter, l := "With"+ssax.CalleeName(getter.call), getter
	for range limit.QueryChain.Max() {
		switch name := ssax.CalleeName(l.call); {
		case name == setter && name == "WithUpdate":
			return r.updateText(l.arg(0))
		case name == setter:
			return r.operandText(l.arg(0))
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

// updateText returns the text of the actions of the UpdateBuilder v.
//
// The copies of a builder share their actions, so u.Set(...) counts even if its result is unused.
// The search therefore goes both ways from each builder: back to the calls that define it, and
// forward to the calls that have it as their receiver.
func (r *expressionReader) updateText(v defs.Value) string {
	var actions []string
	seen := map[defs.Value]bool{}
	for queue := []defs.Value{v}; len(queue) > 0; queue = queue[1:] {
		builder := queue[0]
		traced := r.tracer.Trace(builder)
		r.needsCaller = r.needsCaller || traced.Unbound
		if traced.Incomplete || r.limits.Exceeds(limit.QueryChain, len(actions), r.symbol) {
			return r.fail()
		}
		for _, def := range slices.Concat(traced.Defs, r.actionsOn(builder)) {
			isZeroBuilder := isConstant(def.SSA) || allocOf(def.SSA) != nil
			if isZeroBuilder || seen[def] {
				continue
			}
			action, ok := builderCall(def)
			if !ok {
				return r.fail()
			}
			seen[def] = true
			queue = append(queue, def)
			recv, args := ssax.ReceiverAndArgs(action.call)
			if recv != nil {
				queue = append(queue, def.With(recv))
			}
			if entries := r.assignedMap(action); entries != nil && r.out.Request.Entries == nil {
				r.out.Request.Entries = entries // the names are not constant, so the action has no text
				continue
			}
			form := catalog.BuilderActions[ssax.CalleeName(action.call)]
			actions = append(actions, r.fill(form, r.operandsAt(def, args)))
		}
	}
	slices.Reverse(actions) // a chain of calls was read from its end
	return strings.Join(actions, " ")
}

// actionsOn returns the builder's calls whose receiver is v, or a copy of v in the same function.
// It calls fail if v reaches a closure or a helper without results, which may add actions unseen.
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
	const keyIndex, valueIndex = 1, 2 // in the tuple (ok, key, value) of an ssa.Next
	if ssax.CalleeName(l.call) != "Set" {
		return nil
	}
	next := r.iterationOf(l.arg(0), keyIndex)
	if next == nil || next != r.iterationOf(l.arg(1), valueIndex) {
		return nil
	}
	if next.Parent() != l.at.SSA.Parent() { // the loop is in another function than the action
		return nil
	}
	return r.lineage(l.at.With(next.Iter.(*ssa.Range).X))
}

// iterationOf returns the step of a range loop that yields x at the given index, if operand is
// a call such as expression.Name(x). Otherwise it returns nil.
func (r *expressionReader) iterationOf(operand defs.Value, index int) *ssa.Next {
	wrapper, ok := r.soleCall(operand)
	if !ok || len(wrapper.call.Args) != 1 {
		return nil
	}
	variable, ok := ssax.Unbox(wrapper.call.Args[0]).(*ssa.Extract)
	if !ok || variable.Index != index {
		return nil
	}
	next, _ := variable.Tuple.(*ssa.Next)
	return next
}

// operandText returns the text of a name, value, function or condition.
func (r *expressionReader) operandText(v defs.Value) string {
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
		return r.attributeText(l.arg(0))
	case name == "Value", name == "ValueWithOptions":
		return r.placeholder(l.arg(0))
	case catalog.BuilderSeparators[name] != "": // And(left, right, more...)
		more, isListed := ssax.VariadicArgs(args[2])
		r.failed = r.failed || !isListed
		all := r.operandsAt(l.at, slices.Concat(args[:2], more))
		rest := strings.Join(all[1:], catalog.BuilderSeparators[name])
		return r.fill(catalog.BuilderForms[name], []string{all[0], rest})
	default:
		return r.fill(catalog.BuilderForms[name], r.operandsAt(l.at, args))
	}
}

// operandsAt returns the texts of args, which are arguments of the call at.
func (r *expressionReader) operandsAt(at defs.Value, args []ssa.Value) []string {
	return slicex.Map(args, func(arg ssa.Value) string { return r.operandText(at.With(arg)) })
}

// fill returns form with the operands in place of its question marks.
func (r *expressionReader) fill(form string, operands []string) string {
	if form == "" || strings.Count(form, "?") != len(operands) {
		return r.fail()
	}
	text := form
	for _, operand := range operands {
		text = strings.Replace(text, "?", operand, 1)
	}
	return text
}

// notInName matches a character that would end a name in an expression.
var notInName = regexp.MustCompile(`[^\pL\d_.\[\]]`)

// attributeText returns the text for the attribute that the string v names.
func (r *expressionReader) attributeText(v defs.Value) string {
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
