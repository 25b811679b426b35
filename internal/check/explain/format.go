package explain

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/front/callgraph"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/model"
)

// Title returns the display name of f, such as (*Service).Pay. A closure is named
// by its line and enclosing function, in a form that the packages report and review match.
func Title(p *model.Program, f *ir.Func) string {
	if outer := p.IR.Outermost(f); outer != f {
		return fmt.Sprintf("func at line %d in %s", f.Pos.Line, outer.Name)
	}
	return strings.TrimSuffix(f.Name, "$bound")
}

// QualifiedTitle is like Title but adds the package name if it differs from that of
// from.
func QualifiedTitle(p *model.Program, from, f *ir.Func) string {
	title := Title(p, f)
	if f.Package == from.Package || f.Package == "" {
		return title
	}
	pkg := path.Base(f.Package)
	if rest, ok := strings.CutPrefix(title, "(*"); ok {
		return "(*" + pkg + "." + rest
	}
	if strings.HasPrefix(title, "func at") {
		return title + " of " + pkg
	}
	return pkg + "." + title
}

// FormatValue describes where value v of f comes from.
func FormatValue(f *ir.Func, v *ir.Value) string {
	return cmp.Or(valueText(f, v, limit.PrintedValueNesting.Max()), "unknown")
}

func valueText(f *ir.Func, v *ir.Value, depth int) string {
	if v == nil || depth == 0 {
		return ""
	}
	switch v.Kind {
	case ir.ValueNil:
		return "nil"
	case ir.ValueConst:
		return "constant " + strconv.Quote(v.Name)
	case ir.ValueParam:
		return paramText(f, v.Index)
	case ir.ValueFree:
		if v.Index >= 0 && v.Index < len(f.Free) {
			return "captured " + f.Free[v.Index].Name
		}
	case ir.ValueCall:
		return resultText(f, v.Index)
	case ir.ValueField:
		return fieldText(f, v, depth)
	case ir.ValueGlobal:
		return "variable " + path.Base(v.Name)
	case ir.ValueFunc, ir.ValueClosure:
		return "func " + path.Base(v.Name)
	case ir.ValueChoice:
		return choiceText(f, v, depth)
	case ir.ValueStruct:
		return structText(f, v, depth)
	case ir.ValueCell:
		return valueText(f, v.Of[0], depth-1)
	case ir.ValueCtxValue:
		return "taken from " + cmp.Or(valueText(f, v.Of[0], depth-1), "a context")
	case ir.ValueWithValue:
		return "context with " + cmp.Or(valueText(f, v.Of[1], depth-1), "a value")
	}
	return ""
}

func paramText(f *ir.Func, i int) string {
	switch {
	case i < 0 || i >= len(f.Params):
		return ""
	case f.Method && i == 0 && f.Parent == "":
		return "receiver"
	}
	return "param " + f.Params[i].Name
}

func resultText(f *ir.Func, i int) string {
	n := f.Node(i)
	if n == nil {
		return ""
	}
	return fmt.Sprintf("result of %s (line %d)", n.Text, n.Pos.Line)
}

func fieldText(f *ir.Func, v *ir.Value, depth int) string {
	base := cmp.Or(valueText(f, v.Of[0], depth-1), "...")
	switch v.Name {
	case "[]":
		return "element of " + base
	case "<-":
		return "received from " + base
	}
	return base + "." + v.Name
}

func choiceText(f *ir.Func, v *ir.Value, depth int) string {
	var parts []string
	for _, x := range v.Of {
		if text := valueText(f, x, depth-1); text != "" && !slices.Contains(parts, text) {
			parts = append(parts, text)
		}
	}
	return strings.Join(parts, " or ")
}

func structText(f *ir.Func, v *ir.Value, depth int) string {
	var parts []string
	for i, name := range v.Names {
		if text := valueText(f, v.Of[i], depth-1); text != "" {
			parts = append(parts, name+": "+text)
		}
	}
	if len(parts) == 0 {
		return v.Type
	}
	return v.Type + "{" + strings.Join(parts, ", ") + "}"
}

// FormatHandle describes the handle of e and its class. It returns "" for effects
// that need no handle.
func FormatHandle(f *ir.Func, e *ir.Effect) string {
	if e.Handle == nil {
		return ""
	}
	text := valueText(f, e.Handle, limit.PrintedValueNesting.Max())
	if text == "" {
		switch e.Kind {
		case catalog.Publish, catalog.PublishChannel, catalog.Flush, catalog.Receive, catalog.Ack, catalog.Nack, catalog.Requeue:
			return ""
		}
		text = "unknown"
	}
	switch e.Class {
	case catalog.Pool:
		text += " (pool)"
	case catalog.Tx:
		text += " (transaction)"
	case catalog.Either:
		text += " (pool or transaction)"
	}
	return text
}

// FormatEffect describes e, as in "publish kafka sync" or "write insert orders".
func FormatEffect(e *ir.Effect) string {
	words := []string{string(e.Kind)}
	add := func(s string) {
		if s != "" {
			words = append(words, s)
		}
	}
	switch e.Kind {
	case catalog.Write, catalog.OutboxWrite:
		add(string(e.Op))
		add(e.Table)
	case catalog.Read:
		add(e.Table)
		if e.Lock {
			add("locked")
		}
		if e.SkipLocked {
			add("skipping locked rows")
		}
	case catalog.Publish, catalog.PublishChannel, catalog.Flush:
		add(e.Broker)
		add(e.Confirm)
	case catalog.Receive, catalog.Handler, catalog.Ack, catalog.Nack, catalog.Requeue:
		add(e.Broker)
	}
	if e.Autocommit {
		add("autocommit")
	}
	if e.Conditional {
		add("conditional")
	}
	return strings.Join(words, " ")
}

// FormatKinds describes a set of effect kinds.
func FormatKinds(k ir.Kinds) string {
	var words []string
	for _, w := range []struct {
		kind ir.Kinds
		text string
	}{
		{ir.Publishes, "publishes"}, {ir.WritesOutbox, "stores outbox rows"}, {ir.Writes, "writes"}, {ir.Reads, "reads"},
		{ir.Locks, "locks rows"}, {ir.Transacts, "uses transactions"}, {ir.Receives, "takes or acks deliveries"},
		{ir.Notifies, "sends hints"}, {ir.CallsParam, "calls its func parameter"},
	} {
		if k.Has(w.kind) {
			words = append(words, w.text)
		}
	}
	return strings.Join(words, ", ")
}

// Callee is a possible target of a call.
type Callee struct {
	Func *ir.Func
	// Entry is a library's method, where Func is nil.
	Entry *catalog.Entry
}

// Callees returns the resolved targets of call n in f.
func Callees(p *model.Program, f *ir.Func, n *ir.Node) []Callee {
	t := p.Calls.Resolve(n)
	if n.Static == "" && n.Iface == "" {
		t = callgraph.Callees{Symbols: p.Calls.DirectFuncs(n.Dynamic, f.Symbol)}
	}
	var out []Callee
	for _, s := range t.Symbols {
		if g := p.IR.Funcs[s]; g != nil && !slices.ContainsFunc(out, func(c Callee) bool { return c.Func == g }) {
			out = append(out, Callee{Func: g})
		}
	}
	if t.Entry != nil && n.Iface != "" && n.Entry == nil {
		out = append(out, Callee{Entry: t.Entry})
	}
	return out
}

// OwnEffects returns the effect kinds of a function and its callees, excluding
// callbacks that its callers supply.
func OwnEffects(p *model.Program, symbol string) ir.Kinds {
	return funcEffects(p, symbol, map[string]bool{})
}

func funcEffects(p *model.Program, symbol string, seen map[string]bool) ir.Kinds {
	f := p.IR.Funcs[symbol]
	if f == nil || seen[symbol] {
		return 0
	}
	seen[symbol] = true
	k := ir.Kinds(0)
	for n := range f.All() {
		for i := range n.Effects {
			k |= ir.KindOf(&n.Effects[i])
		}
		for _, a := range n.Args {
			switch {
			case n.Kind == ir.NodeSend && p.Summary.ChannelPublishes(f, a):
				k |= ir.Publishes
			case a.IsFunc():
				k |= funcEffects(p, a.Name, seen)
			}
		}
		if n.IsCall() {
			k |= callEffects(p, f, n, seen)
		}
	}
	return k
}

func callEffects(p *model.Program, f *ir.Func, n *ir.Node, seen map[string]bool) ir.Kinds {
	if d := n.Dynamic; d != nil && n.Static == "" && (d.Kind == ir.ValueParam || d.Kind == ir.ValueFree) {
		return ir.CallsParam
	}
	k := ir.Kinds(0)
	for _, c := range Callees(p, f, n) {
		switch {
		case c.Func != nil:
			k |= funcEffects(p, c.Func.Symbol, seen) &^ ir.CallsParam
		case c.Entry.Kind == catalog.SQL:
			k |= ir.Writes
		default:
			k |= ir.KindOf(&ir.Effect{Kind: c.Entry.Kind})
		}
	}
	return k
}
