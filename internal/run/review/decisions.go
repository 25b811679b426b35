package review

import (
	"fmt"
	"path/filepath"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file says which sites share a question.

// A decision identifies the sites that one answer settles.
type decision struct {
	concern Concern
	about   Scope
	subject string
	// detail separates the decisions about one subject.
	detail string
}

func (r *Run) decisionFor(s *subject) decision {
	d := decision{concern: concernOf(s.Rule), about: ScopeFunction, subject: s.entry.Package + "." + s.entry.Function}
	switch {
	case s.isReported():
		return d.forGroup(s.finding.Group, s)
	case r.findingOnGuard(s) != nil: // one transaction repairs both
		return d.forGroup(r.findingOnGuard(s).Group, s)
	case d.concern == Optional:
		d.detail = s.entry.Rule
		return d
	case d.concern == LostPublish:
		return r.forPublish(d, s)
	}
	return r.forDoubt(d, s)
}

// findingOnGuard returns the finding of checkthenact that covers the write at s, or nil.
func (r *Run) findingOnGuard(s *subject) *finding.Finding {
	if !s.reason(verdict.UnlockedGuard).IsValid() {
		return nil
	}
	for i := range r.original {
		if check := &r.original[i]; check.Rule == rulename.CheckThenAct && check.Verdict == verdict.Unsafe && slices.Contains(check.Calls, s.Site) {
			return r.findingAt(check)
		}
	}
	return nil
}

// forGroup returns the decision about one group of the report.
func (d decision) forGroup(g finding.Group, s *subject) decision {
	switch g.Kind {
	case finding.ByPublisher: // the undecided sites of a publisher or topic join its findings
		return decision{concern: d.concern, about: ScopePublisher, subject: g.Subject}
	case finding.ByTopic:
		return decision{concern: d.concern, about: ScopeTopic, subject: ir.ConstText(g.Subject).Pattern()}
	case finding.ByColumn:
		d.about, d.subject = ScopeTable, s.finding.Overwrite.Table
	case finding.ByHandler:
		d.about, d.subject = ScopeHandler, g.Subject
	case finding.ByRepair:
		d.about, d.subject = ScopeRepair, g.Subject
	}
	d.detail = g.ID()
	return d
}

// forPublish returns the decision about a publish that the report does not show.
func (r *Run) forPublish(d decision, s *subject) decision {
	o := s.mainOperation()
	if publisher := r.publisherOf(s); publisher != "" {
		d.about, d.subject = ScopePublisher, publisher
	} else if o != nil && o.verb == verbPublish && o.object != "" {
		d.about, d.subject = ScopeTopic, o.object
	}
	return d
}

// forDoubt returns the decision about an undecided site in a handler.
func (r *Run) forDoubt(d decision, s *subject) decision {
	o, guard, mode := s.mainOperation(), s.suspectedGuard(), s.reason(verdict.AckModeUnresolved)
	dependsOnKeys := s.reason(verdict.SchemaUnresolved).IsValid() || s.Rule == rulename.MissingInbox && s.reason(verdict.ValueUnresolved, verdict.ColumnsUnresolved).IsValid()
	switch {
	case guard.Pos.IsValid(): // one check may protect many writes
		if calls := r.code().callsAt(guard.Pos); len(calls) > 0 {
			d.subject = calls[0].Func.Package + "." + ir.DeclaredName(calls[0].Func.Name)
		}
		d.detail = fmt.Sprint(guard.Code, r.callName(guard))
	case mode.Symbol != "": // all handlers of a client get their messages in the same way
		d.about, d.subject = ScopeClient, mode.Symbol
	case dependsOnKeys && o != nil && o.object != "" && d.concern != LostMessage:
		d.about, d.subject = ScopeTable, o.object
	case len(s.Handlers) > 0 && !guard.IsValid():
		if f := r.Program.IR.Funcs[s.Handlers[0]]; f != nil && !f.Synthetic {
			d.about, d.subject = ScopeHandler, f.Package+"."+ir.DeclaredName(f.Name)
		}
	}
	return d
}

// callName returns the call at the position of a reason, or "" if it is no call.
func (r *Run) callName(why verdict.Reason) string {
	for _, call := range r.code().callsAt(why.Pos) {
		if call.Node.IsCall() && call.Node.Text != "func" { // a closure has no name
			return call.Node.Text
		}
	}
	return ""
}

// describeCheck returns a phrase such as "the check s.seen at pay.go:21".
func (r *Run) describeCheck(guard verdict.Reason) string {
	return fmt.Sprintf("the check%s at %s:%d", prefixed(" ", r.callName(guard)), filepath.Base(guard.Pos.Filename), guard.Pos.Line)
}

// publisherOf returns the function that sends the message of s, as the settings name it, or "".
// It is the one that the report names, or else the innermost one below s.
func (r *Run) publisherOf(s *subject) string {
	if s.finding != nil && s.finding.Publisher != "" {
		return s.finding.Publisher
	}
	o := s.mainOperation()
	if o == nil || o.verb != verbPublish {
		return ""
	}
	f := r.Program.IR.Outermost(o.path.last().Func)
	symbol, err := catalog.ParseSymbol(ir.WithoutTypeArgs(f.Symbol))
	isSiteFunc := f.Package == s.Package && f.Name == s.entry.Function
	switch {
	case err != nil:
		return ""
	case isSiteFunc && s.Rule == rulename.PublishOutsideTx: // it also writes, so it is no mere publisher
		return ""
	}
	return symbol.String()
}
