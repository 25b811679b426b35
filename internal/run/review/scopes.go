package review

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/check/impact"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file chooses the scopes at which a question can be answered, from the statements that
// the report offers too.

// settingsToOffer returns the settings that would accept s. An error has none.
func (r *Run) settingsToOffer(s *subject) []finding.Statement {
	var all []finding.Statement
	switch {
	case s.finding != nil && s.finding.Tier == finding.Error:
	case s.finding != nil:
		all = slices.Clone(s.finding.Statements)
	case s.mainOperation() != nil: // an undecided site is taken for the finding that it might be
		calls := s.mainOperation().path
		isSite := func(c ir.Call) bool { return c.Node.Pos.Start() == s.Site }
		at := calls[max(slices.IndexFunc(calls, isSite), 0)]
		all, _ = impact.Statements(r.Program, impact.Violation{Finding: &finding.Finding{Rule: s.Rule}, Site: impact.Site{At: at, Calls: calls}})
	}
	return slices.DeleteFunc(all, func(x finding.Statement) bool { return !x.IsSetting() || x.Condition == "" })
}

func scopeOf(s *finding.Statement) Scope {
	switch s.Kind {
	case finding.LossyPublisher:
		return ScopePublisher
	case finding.LogTable:
		return ScopeTable
	}
	return ScopeTopic
}

// offeredScopes returns the scopes for which each site of q has a statement.
func (q *Question) offeredScopes() []Scope {
	scopes := []Scope{ScopeSites}
	for _, scope := range []Scope{ScopeTopic, ScopePublisher, ScopeTable} {
		if !slices.ContainsFunc(q.Sites, func(s Site) bool { return q.statementFor(&s, scope) == nil }) {
			scopes = append(scopes, scope)
		}
	}
	return scopes
}

// statementFor returns the narrowest statement about a site of q at the scope, or nil. Each site
// may have topics of its own, but a publisher or table must be that of all sites.
func (q *Question) statementFor(site *Site, scope Scope) *finding.Statement {
	for i := range site.statements {
		s := &site.statements[i]
		lacksIt := func(other Site) bool {
			return !slices.ContainsFunc(other.statements, func(x finding.Statement) bool { return s.Same(&x) })
		}
		if scopeOf(s) == scope && (scope == ScopeTopic || !slices.ContainsFunc(q.Sites, lacksIt)) {
			return s
		}
	}
	return nil
}

// Meaning says what the answer "fine" declares at one of the scopes of q.
func (q *Question) Meaning(scope Scope) string {
	if scope == ScopeSites {
		return "these sites are fine as long as their effects stay the same"
	}
	var conditions []string
	for i := range q.Sites {
		if c := q.statementFor(&q.Sites[i], scope).Condition; !slices.Contains(conditions, c) {
			conditions = append(conditions, c)
		}
	}
	return strings.Join(conditions, "; ") + ", now and in future"
}
