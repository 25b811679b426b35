package main

import (
	"bytes"
	"go/ast"
	"regexp"
	"slices"
)

// A handoff is work and the step that records its success: a handler's write and the ack,
// or a relay's publish and the mark.
type handoff struct{ work, done step }

var failureName = regexp.MustCompile(`(?i)fail|retry|attempt|dead|dlq|release|requeue|resched|error`)

// handoffs returns those of f in which a failure of the work skips the record.
func (f *function) handoffs(work, record effects) (found []handoff) {
	steps := f.steps()
	for i, w := range steps {
		if !w.does(work) || w.does(record) || !w.divertsFailure() {
			continue
		}
		for _, d := range steps[i+1:] {
			if d.does(record) && !d.does(work|nacks) && f.precedes(w, d) && !f.handlesError(d) && !failureName.MatchString(d.name()) {
				found = append(found, handoff{w, d})
				break
			}
		}
	}
	return found
}

// divertsFailure reports whether a failure of s takes another path than its success.
func (s step) divertsFailure() bool {
	if s.check == nil { // the error may be tested in another form
		return is[*ast.AssignStmt](s.stmt) && s.in.effectsAfter(s).has(nacks)
	}
	dropsMessage := slices.ContainsFunc(s.check.Body.List, func(stmt ast.Stmt) bool {
		c := s.in.callOf(stmt)
		return c != nil && (c.direct == acks || c.rejectsForGood())
	})
	return !dropsMessage && (exit(s.check.Body) != nil || s.check.Else != nil)
}

// rejectsForGood reports whether c is a nack without requeue in a program that declares no dead-letter queue.
func (c *call) rejectsForGood() bool {
	if c.direct != nacks || len(c.Args) == 0 || c.in.text(c.Args[len(c.Args)-1]) != "false" {
		return false
	}
	for _, source := range c.in.sources {
		if bytes.Contains(source, []byte("x-dead-letter")) {
			return false
		}
	}
	return true
}

// handlesError reports whether s is in the body of an error check.
func (f *function) handlesError(s step) bool {
	return slices.ContainsFunc(find[*ast.IfStmt](f.body), func(stmt *ast.IfStmt) bool {
		return f.errorCheck(stmt) != nil && contains(stmt.Body, s.Pos())
	})
}

// isBatched reports whether the record follows a loop around the work.
func (h handoff) isBatched() bool {
	return slices.ContainsFunc(find[*ast.RangeStmt](h.work.in.body), func(loop *ast.RangeStmt) bool {
		return contains(loop, h.work.Pos()) && !contains(loop, h.done.Pos())
	})
}

// reverse moves the record above the work.
func (h handoff) reverse() []edit {
	f := h.work.in
	text := f.textAt(h.done.extent()) + "\n"
	if is[*ast.ReturnStmt](h.done.stmt) {
		text = f.orReturn(f.text(h.done))
	}
	return []edit{h.work.extent().prepend(text), h.done.remove()}
}

// breakRelay makes a relay mark a row that it has not published, or never start.
func (f *function) breakRelay() {
	for _, h := range f.handoffs(publishes, marksEvent) {
		_, hasTx := f.begin()
		rollsBack := (hasTx || f.isTxBody() || f.takes(txType)) && h.work.returnedError() != nil
		if !rollsBack && !h.isBatched() {
			f.propose(producer, "mark-first", h.work, h.reverse()...)
		}
	}
	for _, s := range f.steps() {
		if !s.does(publishes) || s.does(marksEvent) {
			continue
		}
		// The mark may also follow the loop, for a batch.
		if s.check != nil && exit(s.check.Body) != nil && f.effectsAfter(s.check).has(marksEvent) {
			f.propose(producer, "mark-on-failure", s, f.span(s.check.Body).replace("{\n"+s.logError()+"}"))
		}
		if f.failsFor == producer {
			f.swallowError(producer, "publish-error-dropped", s)
		}
	}
	if starts := f.relayStarts(); len(starts) == 1 {
		if !slices.ContainsFunc(f.functions, func(g *function) bool { return g != f && len(g.relayStarts()) > 0 }) {
			f.propose(producer, "relay-not-started", starts[0], f.span(starts[0]).remove())
		}
	}
}

func (f *function) relayStarts() []*ast.GoStmt {
	return filter(find[*ast.GoStmt](f.body), func(stmt *ast.GoStmt) bool {
		return f.effectsOf(stmt).has(publishes) && f.effectsOf(stmt).has(marksEvent)
	})
}

// breakAck makes a consumer acknowledge work that is not done.
func (f *function) breakAck() {
	for _, h := range f.handoffs(changes, acks) {
		if h.isBatched() {
			continue
		}
		f.propose(ack, "ack-first", h.work, h.reverse()...)
		if check := h.work.check; check != nil {
			body := h.work.logError() + f.text(h.done) + "\n"
			if last := exit(check.Body); last != nil {
				body += f.text(last) + "\n"
			}
			f.propose(ack, "ack-on-failure", h.work, f.span(check.Body).replace("{\n"+body+"}"))
		}
	}
	for _, s := range f.steps() {
		if f.failsFor == ack && s.does(changes|commits) && !f.handlesError(s) && !f.abortsTransaction(s) {
			f.swallowError(ack, "handler-error-dropped", s)
		}
	}
}

// abortsTransaction reports whether a failure of s would also fail the commit of a caller.
func (f *function) abortsTransaction(s step) bool {
	if _, ok := f.begin(); ok || s.does(begins) {
		return false
	}
	inTx := f.isTxBody() || f.takes(txType) || f.atomicFor != "" || slices.ContainsFunc(f.callers, (*function).isTxBody)
	return inTx && f.usesPostgres()
}

// swallowError makes f log a failure of s and report success.
func (f *function) swallowError(fam family, kind string, s step) {
	switch err := s.returnedError(); {
	case err == nil, f.signature.Results().Len() > 1: // the caller would use an invalid result
	case s.check != nil:
		f.propose(fam, kind, s, f.span(exit(s.check.Body)).replace(s.logError()+"return nil"))
	default:
		f.propose(fam, kind, s, f.between(s.stmt.Pos(), err.Pos()).replace("if err := "), f.span(err).append("; err != nil {\nfmt.Println(err)\n}\nreturn nil"))
	}
}
