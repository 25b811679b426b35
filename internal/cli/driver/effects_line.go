package driver

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/token"
	"io"
	"path"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/explain"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// lineQuery is the argument FILE:LINE of the effects command.
type lineQuery struct {
	file string
	line int
}

// print prints how each call on the line was resolved, and the verdicts.
func (q *lineQuery) print(w io.Writer, v *view) {
	owners := v.functions(q.covers)
	seen := false
	for _, f := range owners {
		calls := q.calls(f)
		if len(calls) == 0 {
			continue
		}
		seen = true
		fmt.Fprintf(w, "\nin %s%s\n", explain.Title(v.Program.Program, f), v.role(f))
		for _, n := range calls {
			v.printCall(w, f, n)
		}
	}
	switch {
	case q.printRules(w, v):
	case seen:
		fmt.Fprintln(w, "\nno rule has a site on this line")
	default:
		fmt.Fprintf(w, "\n%s\n", q.emptyReason(v))
	}
}

// covers reports whether f has a node on the line.
func (q *lineQuery) covers(f *ir.Func) bool {
	return f.Pos.File == q.file && f.Any(func(n *ir.Node) bool { return q.at(n.Pos) })
}

func (q *lineQuery) at(pos ir.Position) bool { return pos.File == q.file && pos.Line == q.line }

// emptyReason explains why the line has no calls.
func (q *lineQuery) emptyReason(v *view) string {
	for _, p := range v.Loaded.Packages {
		for _, file := range p.Files {
			if v.Loaded.Fset.Position(file.Package).Filename != q.file {
				continue
			}
			if fn, ok := q.decl(v.Loaded.Fset, file).(*ast.FuncDecl); ok && p.Broken[fn] {
				return "the function was not read: it has type errors, or uses C"
			}
			return "there is no call on this line"
		}
	}
	return "the file is in no package that was read: build tags may leave it out (-tags), or it is a test (-test)"
}

// decl returns the last declaration that starts at or above the line. Its end is
// unreliable if the body was dropped.
func (q *lineQuery) decl(fset *token.FileSet, file *ast.File) ast.Decl {
	var last ast.Decl
	for _, d := range file.Decls {
		if fset.Position(d.Pos()).Line <= q.line {
			last = d
		}
	}
	return last
}

// calls returns the calls and sends of f that start on the line.
func (q *lineQuery) calls(f *ir.Func) []*ir.Node {
	return slices.DeleteFunc(nodes(f), func(n *ir.Node) bool {
		return !q.at(n.Pos) || n.IsBuiltin() || !n.IsCall() && n.Kind != ir.NodeSend
	})
}

// printCall prints how a call was resolved.
func (v *view) printCall(w io.Writer, f *ir.Func, n *ir.Node) {
	fmt.Fprintf(w, "  %s\n", callText(n))
	for _, line := range v.resolution(f, n) {
		fmt.Fprintf(w, "    %s\n", line)
	}
	if n.ErrResult && n.ErrIgnored && n.Kind == ir.NodeCall && len(n.Effects) > 0 {
		fmt.Fprintln(w, "    its error is ignored")
	}
}

func (v *view) resolution(f *ir.Func, n *ir.Node) []string {
	var lines []string
	for i := range n.Effects {
		e := &n.Effects[i]
		line := explain.FormatEffect(e)
		if handle := explain.FormatHandle(f, e); handle != "" {
			line += ", through " + handle
		}
		lines = append(lines, line)
	}
	switch {
	case n.Kind == ir.NodeSend:
		return append(lines, cmp.Or(v.sendText(f, n), "channel send; no receiver is known to publish"))
	case n.Entry != nil && n.Entry.Kind == catalog.Ignore:
		return []string{"ignored by " + n.Entry.Source}
	case n.Entry != nil:
		return append(lines, "defined in "+n.Entry.Source+": "+symbolText(n.Entry.Symbol))
	case len(n.Effects) > 0 && n.Effects[0].Annotated:
		return append(lines, "declared by a comment")
	case len(n.Effects) > 0:
		return append(lines, "inferred from its name: nothing in the module implements "+ifaceName(n))
	}
	return append(lines, v.callees(f, n)...)
}

func symbolText(s catalog.Symbol) string {
	return path.Base(s.Package) + "." + ir.JoinNonEmpty(s.Type, s.Name, ".")
}

// sendText describes the send n if a receiver publishes its value, and returns "" otherwise.
func (v *view) sendText(f *ir.Func, n *ir.Node) string {
	for _, c := range n.Args {
		if v.Program.Summary.ChannelPublishes(f, c) {
			return "publish: each value sent on " + explain.FormatValue(f, c) + " is published"
		}
	}
	return ""
}

// callees describes the possible callees of n.
func (v *view) callees(f *ir.Func, n *ir.Node) []string {
	var list []string
	for _, c := range explain.Callees(v.Program.Program, f, n) {
		if c.Func == nil {
			list = append(list, entryText(c.Entry))
			continue
		}
		kinds := explain.OwnEffects(v.Program.Program, c.Func.Symbol)
		list = append(list, fmt.Sprintf("%s (%s): %s", explain.QualifiedTitle(v.Program.Program, f, c.Func), v.place(c.Func.Pos), cmp.Or(explain.FormatKinds(kinds), "no effects")))
	}
	var head string
	switch {
	case n.Static != "" && len(list) == 0:
		return []string{"not analyzed and not in the catalog: " + n.Static}
	case n.Static != "":
		return []string{"calls " + list[0]}
	case len(list) == 0 && len(v.Program.Calls.Omitted(f, n)) > 0:
		return []string{"unknown: " + verdict.Reached(limit.Implementations, n.Text).String()}
	case n.Iface != "" && len(list) == 0:
		if v.Program.Calls.IsOpen(n.Iface + "." + n.Method) {
			return []string{"unknown: " + ifaceName(n) + " is implemented outside the module"}
		}
		return []string{"unknown: no type of the module implements " + ifaceName(n) + " (test doubles don't count)"}
	case n.Iface != "":
		head = "a method of the interface " + ifaceName(n) + ", implemented by"
	case len(list) == 0:
		return []string{"unknown: no assignment was found for the function value (" + explain.FormatValue(f, n.Dynamic) + ")"}
	default:
		head = "a function value (" + explain.FormatValue(f, n.Dynamic) + "), set to"
	}
	for i := range list {
		list[i] = "  " + list[i]
	}
	return append([]string{head}, list...)
}
