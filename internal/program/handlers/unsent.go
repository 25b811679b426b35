package handlers

import (
	"maps"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// UnsentJob returns a kind of job that reaches f, if only such jobs do and no program of the module
// creates them. Otherwise it returns "".
func (p *Set) UnsentJob(f *ir.Func) (kind string) {
	if len(p.unsent()) == 0 {
		return ""
	}
	for _, topic := range p.Topics(f.Symbol) {
		if kind, _ = topic.Const(); !p.unsent()[kind] {
			return ""
		}
	}
	return kind
}

// findUnsent returns the kinds of job that only dead code creates. A kind that no code creates is not
// among them, because its producer is likely to be in another module.
func (p *Set) findUnsent() map[string]bool {
	unsent := map[string]bool{}
	var sent []string
	for f, n := range p.prog.Calls() {
		if !catalog.JobConstructors.Has(n.Static) {
			continue
		}
		switch kind, isDead := n.Args[0], p.IsDeadCode(f); {
		case kind.Kind != ir.ValueConst && !isDead: // it may create any kind
			return nil
		case kind.Kind != ir.ValueConst:
		case isDead:
			unsent[kind.Name] = true
		default:
			sent = append(sent, kind.Name)
		}
	}
	if len(sent) == 0 { // the module is only a worker
		return nil
	}
	maps.DeleteFunc(unsent, func(pattern string, _ bool) bool { // a handler gets every kind that starts with its own
		return slices.ContainsFunc(sent, func(kind string) bool { return strings.HasPrefix(kind, pattern) })
	})
	return unsent
}
