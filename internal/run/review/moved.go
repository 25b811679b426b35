package review

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/compare/match"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
	"github.com/deliverylint/deliverylint/internal/run/answers"
)

// This file finds the site of an answer after its function or call has changed.

// follow gives e, which no site of its key has taken, to the site that it has become.
// It returns nil if there is none, or if e holds too little to tell.
func (r *Run) follow(e *answers.Entry) *subject {
	if !r.Program.IR.Targets[e.Package] {
		return nil // the answer may be for a similar service in another module
	}
	var same, similar []*subject
	for _, s := range r.candidates(e) {
		switch {
		case s.isMoved(e):
			same = append(same, s)
		case s.resembles(e) && r.isPartOf(&s.Result, e):
			similar = append(similar, s)
		}
	}
	// Equal sites take equal answers in order. If a site is left over, it may be a new copy.
	if len(same) > 0 && len(same) <= r.countUnplaced(e) {
		s := same[0]
		s.stored, s.outdated, s.entry.Overrides = e, s.hasNewViolation(e) || r.hasNewHandler(s, e), e.Overrides
		return s
	}
	// A bug also outlasts an attempt to repair it, such as another call in place of the ack.
	similar = append(same, similar...)
	isSafe := func(s *subject) bool { return s.Verdict == verdict.Safe }
	if e.Answer != answers.Bug || len(similar) == 0 || slices.ContainsFunc(similar, isSafe) {
		return nil
	}
	similar[0].stored, similar[0].outdated = e, true
	return similar[0]
}

// movedOutOfOutbox gives e, an answer for a finding in a generated outbox, to the site in the user's
// code that has that finding now. It returns nil if there is none.
func (r *Run) movedOutOfOutbox(e *answers.Entry) *subject {
	if e.Key().Rule != rulename.OutboxRelay { // no other rule has moved a finding
		return nil
	}
	for i := range r.original {
		site := &r.original[i]
		f := r.reported[place{site.Rule, site.Site}]
		if f == nil || f.InHelper == nil || !f.InHelper.InGeneratedOutbox || f.Name() != e.Rule {
			continue
		}
		former := verdict.Result{Rule: f.Rule, Package: f.InHelper.Package, Function: f.InHelper.Function, Callee: f.InHelper.Callee}
		if keyOf(&former) != e.Key() {
			continue
		}
		for _, s := range r.subjectsOf(keyOf(site)) {
			if s.at == i && s.stored == nil {
				s.stored = e
				return s
			}
		}
	}
	return nil
}

// candidates returns the unanswered sites of e's rule to which a refactoring can have taken it.
func (r *Run) candidates(e *answers.Entry) []*subject {
	isGone := !r.declares(e.Package, e.Function)
	var list []*subject
	for i := range r.original {
		site := &r.original[i]
		if site.Rule != e.Key().Rule {
			continue
		}
		key := keyOf(site)
		isRenamed := isGone && key.Call == e.Call && (key.Package == e.Package || key.Function == e.Function)
		if !isRenamed && !r.isPartOf(site, e) {
			continue
		}
		for _, s := range r.subjectsOf(key) {
			if s.at == i && s.stored == nil {
				list = append(list, s)
			}
		}
	}
	return list
}

// isPartOf reports whether s is in the function of e, or in one that it calls.
func (r *Run) isPartOf(s *verdict.Result, e *answers.Entry) bool {
	function := match.Function(e.Package, e.Function)
	if match.Function(s.Package, s.Function) == function {
		return true
	}
	f := r.code().functionOf(s)
	return f != nil && slices.Contains(r.code().callerNames(f), function)
}

// isMoved reports whether s does what e has recorded, and that is enough to identify it.
func (s *subject) isMoved(e *answers.Entry) bool {
	keepsName := s.entry.Function == e.Function || len(e.Handlers) > 0 && slices.Equal(s.entry.Handlers, e.Handlers)
	return slices.Equal(s.entry.Effects, e.Effects) && (len(objectsOf(e.Effects)) > 0 || keepsName)
}

// resembles reports whether s works on a table or topic of e, or is its call and cannot be read.
func (s *subject) resembles(e *answers.Entry) bool {
	objects := objectsOf(s.entry.Effects)
	if len(objects) == 0 {
		return s.entry.Key() == e.Key()
	}
	return slices.ContainsFunc(objectsOf(e.Effects), func(object string) bool { return slices.Contains(objects, object) })
}

// countUnplaced counts the answers without a site that differ from e only in their index.
func (r *Run) countUnplaced(e *answers.Entry) int {
	return slicex.Count(r.given[e.Key()], func(other *answers.Entry) bool {
		return r.placed[other] == nil && slices.Equal(other.Effects, e.Effects)
	})
}

func (r *Run) declares(pkg, function string) bool {
	return slices.ContainsFunc(r.Program.IR.InPackage(pkg), func(symbol string) bool {
		f := r.Program.IR.Funcs[symbol]
		return !f.Synthetic && ir.DeclaredName(f.Name) == function
	})
}

// hasNewHandler reports whether a handler reaches s that e does not list under any name.
func (r *Run) hasNewHandler(s *subject, e *answers.Entry) bool {
	var added, gone []string
	packages := []string{e.Package}
	for _, symbol := range s.Handlers {
		if f := r.Program.IR.Funcs[symbol]; f != nil && !f.Synthetic && !slices.Contains(e.Handlers, ir.DeclaredName(f.Name)) {
			added, packages = append(added, ir.DeclaredName(f.Name)), append(packages, f.Package)
		}
	}
	for _, name := range e.Handlers {
		exists := func(pkg string) bool { return r.declares(pkg, name) }
		if !slices.Contains(s.entry.Handlers, name) && !slices.ContainsFunc(packages, exists) {
			gone = append(gone, name)
		}
	}
	return len(names(added)) > len(gone) && !r.Partial
}

// isUnchecked reports whether e confirms a bug at a write whose function the rule no longer
// reaches, as when its handler is not recognized any more.
func (r *Run) isUnchecked(e *answers.Entry) bool {
	rule := e.Key().Rule
	if e.Answer != answers.Bug || rule != rulename.MissingInbox && rule != rulename.AssignState {
		return false
	}
	isInFunction := func(at ir.Call) bool {
		return at.Func.Package == e.Package && ir.DeclaredName(at.Func.Name) == e.Function
	}
	for _, s := range r.Sites {
		if s.Rule != rule {
			continue
		}
		for _, pos := range append(slices.Clip(s.Calls), s.Site) {
			if slices.ContainsFunc(r.code().callsAt(pos), isInFunction) {
				return false
			}
		}
	}
	// If the handler was deleted, no message reaches the write.
	for pkg := range r.Program.IR.Own {
		if slices.ContainsFunc(e.Handlers, func(name string) bool { return r.declares(pkg, name) }) {
			return true
		}
	}
	return false
}
