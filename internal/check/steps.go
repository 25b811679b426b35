package check

import (
	"fmt"
	"path/filepath"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Step returns the step of a finding in which the call n does what predicate says.
func Step(n *ir.Node, predicate string) finding.Step {
	return finding.Step{Pos: n.Pos.Start(), Message: CallName(n) + " " + predicate}
}

// Work says what the effect e does, for a step. The step stands under the call in the source, so it
// names the table rather than the call. e may be nil.
func Work(e *ir.Effect) string {
	switch {
	case e == nil, e.Kind == catalog.SideEffect && e.Inferred: // a call without a body may do its work anywhere
		return "the work is done"
	case e.Kind == catalog.Publish:
		return "a message is published"
	case e.Kind == catalog.Commit:
		return "the work is committed"
	case e.Kind == catalog.SideEffect:
		return "another service is called"
	case e.Kind == catalog.Read && e.Shown(e.Table) != "":
		return e.Shown(e.Table) + " is read"
	case e.Kind != catalog.Read && e.Shown(e.Table) != "":
		return e.Shown(e.Table) + " is written"
	}
	return "the work is done"
}

// Crash returns the step of a finding at which the harm is done.
func Crash(pos ir.Position, message string) finding.Step {
	return finding.Step{Pos: pos.Start(), Message: message, Crash: true}
}

// NewFinding returns a proven warning at a call. The rule may change either attribute.
func NewFinding(at ir.Call, rule, category, message string, flow ...finding.Step) finding.Finding {
	return finding.Finding{
		Rule: rule, Category: category, Tier: finding.Warning, Evidence: finding.Proven,
		Pos: at.Node.Pos.Start(), End: at.Node.Pos.End(),
		Package: at.Func.Package, Function: at.Func.Name, Callee: at.Node.Text,
		Message: message, Flow: flow,
	}
}

// Warn reports the result of [Pass.Warning].
func (p *Pass) Warn(s Site, category, message string, steps ...finding.Step) *finding.Finding {
	return p.Report(s, p.Warning(s, category, message, steps...))
}

// Warning returns a warning at s. The failure occurs at the last of the steps; of
// consecutive steps at one position, only the last is kept.
func (p *Pass) Warning(s Site, category, message string, steps ...finding.Step) finding.Finding {
	f := NewFinding(s.At, p.rule, category, message)
	for i, step := range steps {
		if step.Crash = i == len(steps)-1; step.Pos.IsValid() && (step.Crash || steps[i+1].Pos != step.Pos) {
			f.Flow = append(f.Flow, step)
		}
	}
	return f
}

// Place describes pos for a message about a call in f.
func Place(f *ir.Func, pos ir.Position) string { return placeFrom(f.Pos, pos) }

// Cite names the call n and its place, for a message about the call from.
func Cite(n, from *ir.Node) string {
	name := CallName(n)
	if n.Text == from.Text && n.Pos != from.Pos {
		name = "another " + strings.TrimPrefix(name, "a ")
	}
	return name + " (" + placeFrom(from.Pos, n.Pos) + ")"
}

// CallName names the call n in a sentence.
func CallName(n *ir.Node) string {
	switch n.Text {
	case "": // a return
		return "the handler"
	case "func":
		return "a closure"
	}
	return n.Text
}

// HandlerName names the handler f in a sentence.
func HandlerName(f *ir.Func) string {
	name, suffix, _ := strings.Cut(f.Name, "$")
	if suffix != "" && suffix != "bound" {
		return "the handler inside " + name
	}
	return "the handler " + name
}

func placeFrom(from, pos ir.Position) string {
	if pos.File == from.File {
		return fmt.Sprintf("line %d", pos.Line)
	}
	return fmt.Sprintf("%s:%d", filepath.Base(pos.File), pos.Line)
}
