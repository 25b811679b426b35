package outcome

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/code"
)

// This file answers which errors a call returns, and how its caller can tell them apart.

// An Error describes an error by what errors.Is would find in it. The zero value matches nothing.
type Error struct {
	// Sentinels are the qualified names of the variables that it matches.
	Sentinels []string
	// WrapsSubject reports whether it matches the error of the subject.
	WrapsSubject bool
}

// ErrorsOf returns the errors of the first call of path if the last has the given outcome, and reports
// whether all are known.
func (e *Evaluator) ErrorsOf(path []ir.Call, o Outcome) (errs []Error, known bool) {
	return e.returnedErrors(Question{Path: path, Outcome: o, when: inOutage})
}

// OwnErrorsOf is like [Evaluator.ErrorsOf] if all calls of libraries succeed. The errors are then those
// that the program makes itself, as for invalid input.
func (e *Evaluator) OwnErrorsOf(c ir.Call) (errs []Error, known bool) {
	return e.returnedErrors(Question{Path: []ir.Call{c}, Outcome: Succeeds, when: asWritten})
}

func (e *Evaluator) returnedErrors(q Question) (errs []Error, known bool) {
	if slices.ContainsFunc(q.Path, lacksCode) {
		return nil, false
	}
	r := e.newRun(q, Succeeds, nil)
	r.returned = &errs
	r.execute(new(site))
	return errs, r.struck && !r.lost
}

// collectErrors ends the states that have got past the subject and have completed the first call
// of the path, which is the instruction at. It returns the others.
func (a *activation) collectErrors(at int, states []*state) []*state {
	for _, s := range states {
		if s.struck && !s.unwinding {
			(&call{activation: a, state: s, at: at, in: &a.instrs[at], node: noNode}).collectError()
		}
	}
	return slices.DeleteFunc(states, func(s *state) bool { return s.struck })
}

func (c *call) collectError() {
	s, err := c.state, c.state.result
	switch i := slices.Index(c.in.Results, code.Error); {
	case i < 0 && err.kind == reply: // db.Save(x).Error
		err = err.answer("Error", code.Error)
	case len(c.in.Results) > 1:
		err = s.part(err, numberOf(max(i, 0)))
	}
	if err = s.refined(err); err.isSet() == no {
		return
	}
	var found Error
	for _, e := range c.chain(err) {
		switch e.kind {
		case sentinel:
			found.Sentinels = append(found.Sentinels, e.name)
		case fault:
			found.WrapsSubject = true
		}
	}
	c.run.lost = c.run.lost || err.kind == symbol
	*c.run.returned = append(*c.run.returned, found)
}

// hidesErrors reports whether c, which is not evaluated, may return an error that the program makes.
func (c *call) hidesErrors() bool {
	if !c.state.struck || !c.node.ErrResult || len(c.node.Effects) > 0 || c.entry() != nil {
		return false
	}
	callees := c.run.prog.Lookup(c.run.calls.PossibleCallees(c.Func, c.node)...)
	return slices.ContainsFunc(callees, func(f *ir.Func) bool { return c.run.prog.Own[f.Package] })
}
