package lower

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// This file evaluates the texts that are assembled from pieces, or looked up by name.

// written returns the contents of a string builder at the call of String. A use that is not
// understood is a gap, and so is a conditional write of anything but an assignment. In SQL,
// one iteration of a loop stands for all, as for the rows of an insert.
func (ev *textEvaluator) written(at defs.Value, builder ssa.Value) (out ir.Text) {
	if created, ok := builder.(*ssa.Call); ok && ssax.CalleeName(&created.Call) == "NewBufferString" {
		out = ev.text(at.With(created.Call.Args[0]))
	} else if allocOf(builder) == nil {
		return ir.UnknownText()
	}
	var uses []ssa.Instruction
	for _, use := range *builder.Referrers() {
		if m, ok := use.(*ssa.MakeInterface); ok && len(*m.Referrers()) == 1 {
			use = (*m.Referrers())[0]
		}
		uses = append(uses, use)
	}
	slices.SortStableFunc(uses, func(a, b ssa.Instruction) int { return cmp.Compare(a.Pos(), b.Pos()) })
	end := at.SSA.(*ssa.Call)
	for _, use := range uses {
		c, ok := use.(*ssa.Call)
		switch {
		case ok && c == end:
			return out
		case !ok:
			out = out.Concat(ir.UnknownText())
		case ssax.CalleeName(&c.Call) == "Reset" && c.Block().Dominates(end.Block()):
			out = nil
		case c.Block().Dominates(end.Block()), ev.sql && runsInEachIteration(c.Block()):
			out = out.Concat(ev.piece(at, &c.Call))
		case ev.sql && listedAssignment.MatchString(ev.piece(at, &c.Call).String()):
			out = out.Concat(ev.piece(at, &c.Call))
		case ev.sql && strings.Trim(ev.piece(at, &c.Call).String(), ", \n") == "": // the separator of a second iteration
		default:
			out = out.Concat(ir.UnknownText())
		}
	}
	return out
}

// listedAssignment matches an item of a SET list with the comma before or after it.
var listedAssignment = regexp.MustCompile(`^\s*(,\s*\w+\s*=|\w+\s*=.*,\s*$)`)

// piece returns the text that c appends to a builder.
func (ev *textEvaluator) piece(at defs.Value, c *ssa.CallCommon) ir.Text {
	switch name, args := ssax.CalleeName(c), c.Args; {
	case name == "WriteString" && len(args) == 2:
		return ev.text(at.With(args[1]))
	case name == "Fprintf" && len(args) == 3:
		return ev.format(at, args[1], args[2])
	case (name == "WriteByte" || name == "WriteRune") && len(args) == 2 && isConstant(args[1]):
		return ir.ConstText(string(rune(args[1].(*ssa.Const).Int64())))
	case name == "Grow" || name == "Len" || name == "String":
		return nil
	}
	return ir.UnknownText()
}

// runsInEachIteration reports whether a block is in a loop, and on every path around it.
func runsInEachIteration(block *ssa.BasicBlock) bool {
	heads := ssax.LoopHeaders(block.Parent())[block]
	if len(heads) == 0 {
		return false
	}
	head := block.Parent().Blocks[heads[len(heads)-1]]
	return !slices.ContainsFunc(head.Preds, func(tail *ssa.BasicBlock) bool { return head.Dominates(tail) && !block.Dominates(tail) })
}

// joined returns the result of strings.Join in SQL. The list is a literal, has only one kind
// of element, which then stands for all, or collects assignments, which are all taken to be made.
func (ev *textEvaluator) joined(list defs.Value, separator ir.Text) ir.Text {
	if elements, _ := ev.listed(list); len(elements) > 0 {
		return joinTexts(slicex.Map(elements, ev.text), separator)
	}
	contents := ev.tracer.Contents(list)
	if !isInSight(contents) {
		return ir.UnknownText()
	}
	var items []ir.Text
	for _, m := range contents.Members {
		items = append(items, ev.textInEachCall(m.Value)...)
	}
	if len(items) == 1 {
		return items[0]
	}
	isOther := func(item ir.Text) bool { return !strings.Contains(item.String(), "=") }
	if len(items) == 0 || strings.TrimSpace(separator.String()) != "," || slices.ContainsFunc(items, isOther) {
		return ir.UnknownText()
	}
	return joinTexts(items, separator)
}

// joinTexts is like strings.Join for at least one item.
func joinTexts(items []ir.Text, separator ir.Text) ir.Text {
	out := items[0]
	for _, item := range items[1:] {
		out = out.Concat(separator).Concat(item)
	}
	return out
}

// textInEachCall returns the text of v, once for each call if v is in a closure such as set(column, value).
func (ev *textEvaluator) textInEachCall(v defs.Value) (texts []ir.Text) {
	fn := v.SSA.Parent()
	if fn == nil || fn.Parent() == nil || ev.tracer.Bindings[fn] != nil {
		return []ir.Text{ev.text(v)}
	}
	defer delete(ev.tracer.Bindings, fn)
	for call := range ssax.Instrs[*ssa.Call](fn.Parent()) {
		if call.Call.StaticCallee() == fn {
			ev.tracer.Bindings[fn] = call
			inCall := textEvaluator{funcIndex: ev.funcIndex, sql: true, memo: map[defs.Value]ir.Text{}}
			texts = append(texts, inCall.text(v))
		}
	}
	if texts == nil {
		return []ir.Text{ev.text(v)}
	}
	return texts
}

// namedQuery returns the statement in a SQL file of the module that the untraceable text r is
// loaded from, or "". A tag of its field, a map key or an argument of a library call names it:
//
//	Insert string `query:"add-order"`
//	queries["add-order"]
//	os.ReadFile("sql/add_order.sql")
func (ev *textEvaluator) namedQuery(r defs.Result) string {
	if text := ev.statements.named[r.Location]; text != "" {
		return text
	}
	isCall := func(def defs.Value) bool { _, ok := def.SSA.(*ssa.Call); return ok }
	if len(r.Keys) == 0 && !slices.ContainsFunc(r.Defs, isCall) {
		return "" // there is no name, so the files need not be read
	}
	queries := ev.statements.visibleIn(ev.fn)
	if len(queries) == 0 {
		return ""
	}
	names := slices.Clone(r.Keys)
	for _, def := range r.Defs {
		if call, ok := def.SSA.(*ssa.Call); ok {
			names = append(names, ev.constantArgs(def, &call.Call)...)
		}
	}
	var found []string
	for _, name := range names {
		if text := queries[path.Clean(name)]; text != "" && !slices.Contains(found, text) {
			found = append(found, text)
		}
	}
	if len(found) != 1 {
		return ""
	}
	return found[0]
}

// constantArgs returns the constant strings that c is given, also as the end of a joined path.
func (ev *textEvaluator) constantArgs(at defs.Value, c *ssa.CallCommon) (names []string) {
	for _, arg := range flatArgs(c) {
		if join, ok := arg.(*ssa.Call); ok && ssax.CalleeName(&join.Call) == "Join" && len(flatArgs(&join.Call)) > 0 {
			elements := flatArgs(&join.Call)
			arg = elements[len(elements)-1]
		}
		if ssax.IsString(arg.Type()) {
			if name, ok := ev.constant(at.With(arg)); ok {
				names = append(names, name)
			}
		}
	}
	return names
}
