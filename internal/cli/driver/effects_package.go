package driver

import (
	"cmp"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/check/explain"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
)

// effectRow describes one call in the listing of a package.
type effectRow struct {
	line int
	// text is the call as written, what its effect, handle its database handle and
	// known the source of this knowledge.
	text, what, handle, known string
	// callees describes the possible callees.
	callees []string
}

// printEffects lists the calls with effects in each function of the target
// packages.
func (v *view) printEffects(w io.Writer) {
	printed := false
	for _, f := range v.functions(func(f *ir.Func) bool { return v.targets[f.Package] }) {
		rows := v.rows(f)
		if len(rows) == 0 {
			continue
		}
		if printed {
			fmt.Fprintln(w)
		}
		printed = true
		fmt.Fprintf(w, "%s  %s%s\n", v.place(f.Pos), explain.Title(v.Program.Program, f), v.role(f))
		printRows(w, rows)
	}
	if !printed {
		fmt.Fprintln(w, "no calls to a known database or broker")
	}
}

// role describes f if it is a handler, and returns "" otherwise.
func (v *view) role(f *ir.Func) string {
	h, ok := v.Program.Handlers.Root(f.Symbol)
	if !ok {
		return ""
	}
	text := "  [handler"
	if h.Broker != "" {
		text += " for " + h.Broker
	}
	if h.Ack != "" {
		text += ", ack mode: " + h.Ack
	}
	if names := reactionNames(settlement.NewEvaluator(v.Program.Program, v.Program.Recovery), f, h); len(names) > 0 {
		text += ", on error: " + strings.Join(names, " or ")
	}
	return text + "]"
}

func printRows(w io.Writer, rows []effectRow) {
	text, what, handle := 0, 0, 0
	for _, r := range rows {
		text = max(text, min(len(r.text), 30))
		if r.handle != "" || r.known != "" {
			what, handle = max(what, min(len(r.what), 40)), max(handle, min(len(r.handle), 50))
		}
	}
	for _, r := range rows {
		line := fmt.Sprintf("%6d  %-*s  %-*s  %-*s  %s", r.line, text, r.text, what, r.what, handle, r.handle, r.known)
		fmt.Fprintln(w, strings.TrimRight(line, " "))
		for _, b := range r.callees {
			fmt.Fprintf(w, "        %-*s    %s\n", text, "", b)
		}
	}
}

// nodes are the nodes of a function in source order.
func nodes(f *ir.Func) []*ir.Node {
	list := slices.DeleteFunc(slices.Collect(f.All()), func(n *ir.Node) bool { return n.Pos.Line <= 0 })
	slices.SortStableFunc(list, func(a, b *ir.Node) int {
		return cmp.Or(cmp.Compare(a.Pos.Line, b.Pos.Line), cmp.Compare(a.Pos.Col, b.Pos.Col), cmp.Compare(a.ID, b.ID))
	})
	return list
}

// rows returns the calls of f that have effects, in source order.
func (v *view) rows(f *ir.Func) []effectRow {
	var rows []effectRow
	for _, n := range nodes(f) {
		switch {
		case len(n.Effects) > 0:
			for i := range n.Effects {
				e := &n.Effects[i]
				rows = append(rows, effectRow{line: n.Pos.Line, text: callText(n), what: explain.FormatEffect(e), handle: explain.FormatHandle(f, e), known: effectSource(n, e)})
			}
		case n.Kind == ir.NodeSend:
			if what := v.sendText(f, n); what != "" {
				rows = append(rows, effectRow{line: n.Pos.Line, text: "<-", what: what})
			}
		case n.IsCall() && n.Entry == nil && !n.IsBuiltin():
			if r, ok := v.callRow(f, n); ok {
				rows = append(rows, r)
			}
		}
	}
	return rows
}

// callRow describes a call of analyzed functions. It returns false if they have no
// effects.
func (v *view) callRow(f *ir.Func, n *ir.Node) (effectRow, bool) {
	r := effectRow{line: n.Pos.Line, text: callText(n)}
	var all ir.Kinds
	callees := explain.Callees(v.Program.Program, f, n)
	for _, c := range callees {
		if c.Func == nil {
			r.callees = append(r.callees, entryText(c.Entry))
			all |= ir.KindOf(&ir.Effect{Kind: c.Entry.Kind})
			if c.Entry.Kind == catalog.SQL {
				all |= ir.Writes
			}
			continue
		}
		kinds := explain.OwnEffects(v.Program.Program, c.Func.Symbol)
		all |= kinds
		r.callees = append(r.callees, explain.QualifiedTitle(v.Program.Program, f, c.Func)+": "+cmp.Or(explain.FormatKinds(kinds), "no effects"))
	}
	if all == 0 {
		return effectRow{}, false
	}
	if len(r.callees) == 1 && n.Iface == "" {
		r.what, r.callees = "calls "+r.callees[0], nil
		return r, true
	}
	r.what = "calls " + calleeText(f, n) + ", which may be"
	return r, true
}

// calleeText names the interface method or function value that n calls.
func calleeText(f *ir.Func, n *ir.Node) string {
	if n.Iface != "" {
		return ifaceName(n) + "." + n.Method
	}
	return explain.FormatValue(f, n.Dynamic)
}

// ifaceName returns the package-qualified name of the interface.
func ifaceName(n *ir.Node) string {
	if strings.Contains(n.Iface, "{") {
		return "interface{...}"
	}
	return path.Base(n.Iface)
}

// callText returns the call as written in the source.
func callText(n *ir.Node) string {
	text := n.Text
	if strings.Contains(text, "$") { // a literal
		text = "func"
	}
	switch n.Kind {
	case ir.NodeGo:
		return "go " + text
	case ir.NodeDefer:
		return "defer " + text
	}
	return text
}

// entryText describes a catalog entry.
func entryText(e *catalog.Entry) string {
	return fmt.Sprintf("%s: %s (%s)", symbolText(e.Symbol), e.Kind, e.Source)
}

// effectSource returns where the meaning of e comes from.
func effectSource(n *ir.Node, e *ir.Effect) string {
	switch {
	case e.ByName:
		return "inferred from its name"
	case n.Entry != nil:
		return n.Entry.Source
	}
	return ""
}
