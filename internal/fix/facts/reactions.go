package facts

import (
	"go/ast"
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/settle"
)

// This file classifies the paths that follow a failed call by how they treat its error. It has two stages.
//
// While the evaluator follows a path, a failureWatcher sets a mark for each relevant event on it, such
// as a log or a nack (markOf). When the path ends, its marks and its result are reduced to one
// reaction (reactionOf). The strongest evidence decides, so a path that logs and then returns the
// error counts as returning it:
//
//	after the failure        marks                  reaction
//	log(err); return err     hasLogged              returnsError
//	m.Term()                 hasDiscarded           discards
//	m.Nak()                  hasAnswered            answers
//	alert(err); return       hasActed               acts
//	log(err); return nil     hasLogged              logsAndLeaves
//	log(err); save(next)     hasLogged, hasGoneOn   logsAndGoesOn
//	save(next)               hasGoneOn              ignores
//
// A [Failure] collects the reactions of all paths.

// A reaction says how seriously a path treats the error. The lighter ones come first.
type reaction uint8

const (
	unclear        reaction = iota // the results may report the failure, but are not known to be an error
	ignores                        // the error causes no call
	logsAndGoesOn                  // the path notes the error, and then works as after a success
	logsAndLeaves                  // the path notes the error, and ends like a success without further work
	discards                       // the path rejects the message for good
	acts                           // a function without an error result makes a call that may report the failure
	answers                        // the path refuses the request, or has the message delivered again
	returnsError                   // the function fails too
	exits                          // the path panics, ends the program or blocks
	reachesHandled                 // the path reaches code that the fixer examines itself; see view.handled
)

// A view maps evaluated events to the source of the function that makes the failed call, and says which
// paths are of interest. The zero view records no steps, and leaves out no path.
type view struct {
	file *token.File
	// handled holds the code at which a path ends, with the reaction reachesHandled.
	handled []ast.Node
	// omitsAbsorbed leaves out the paths on which the callee deals with the failure and returns no error.
	omitsAbsorbed bool
}

// viewOf returns the view for a question about the error that the call of s returns.
func viewOf(s *edit.Site, handled []ast.Node) view {
	return view{file: s.Fset.File(s.Call.Pos()), handled: handled, omitsAbsorbed: true}
}

// posOf returns the position of a node of the function. An implicit return has none.
func (v view) posOf(n *ir.Node) token.Pos {
	if v.file == nil || n.Pos.Line < 1 || n.Pos.Line > v.file.LineCount() {
		return token.NoPos
	}
	return v.file.LineStart(n.Pos.Line) + token.Pos(n.Pos.Col-1)
}

func (v view) inHandledCode(pos token.Pos) bool {
	return slices.ContainsFunc(v.handled, func(n ast.Node) bool { return n.Pos() <= pos && pos < n.End() })
}

// The marks that a failureWatcher sets. Each records something that the path has done.
const (
	hasLogged     outcome.Marks = 1 << iota // it has written to a log because of the error
	hasActed                                // it has made some other call because of the error
	hasGoneOn                               // it has done work that also follows a success
	hasAnswered                             // it has sent an error status, or handed the message back
	hasDiscarded                            // it has rejected the message for good
	hasAccepted                             // it has acknowledged the message, or answered with a success
	hasRefused                              // it has entered a helper that was given an error status
	carriesError                            // its results were computed from the error
	hasMetHandled                           // it has reached the handled code of its view
	wasAbsorbed                             // the callee has dealt with the failure, and returned no error

	// answerMarks holds the marks that say what the sender is told.
	answerMarks = hasAnswered | hasDiscarded | hasAccepted
)

// A failureWatcher marks the paths after a failure of call or of one of its callees, and records their
// steps in failure.
type failureWatcher struct {
	*Program
	view
	call    ir.Call
	failure *Failure
}

// watch implements [outcome.Question.Watch].
func (w failureWatcher) watch(e outcome.Event, marks outcome.Marks) (_ outcome.Marks, stop bool) {
	if e.IsUsual() { // e is from the run without a failure, which the evaluator makes for comparison
		return 0, settle.TakesMessage(e)
	}
	stack := e.Path()
	pos := w.posOf(stack[0].Node)
	switch {
	case stack[0] == w.call: // the failed call has not returned yet
		if isInCallee := len(stack) == 2; w.omitsAbsorbed && isInCallee && returnsNilError(e) {
			return wasAbsorbed, true
		}
		return marks, false
	case w.inHandledCode(pos):
		return hasMetHandled, true
	case settle.TakesMessage(e):
		return marks, true
	}
	step := Step{Pos: pos}
	if e.Node.IsCall() {
		step.Effects, step.Commits = w.reachable([]ir.Call{e.Call}), e.Does(catalog.Commit)
	}
	if pos.IsValid() && !slices.Contains(w.failure.Steps, step) {
		w.failure.Steps = append(w.failure.Steps, step)
	}
	if e.Node.Kind == ir.NodeReturn && len(stack) == 1 && e.Told { // Told: an operand depends on the error
		marks |= carriesError
	}
	// The evaluator enters a helper such as fail(w, 500), and may not see the library send that status.
	if slices.ContainsFunc(stack[:len(stack)-1], sendsErrorStatus) {
		marks |= hasRefused
	}
	mark := w.markOf(e, step.Effects)
	if marks&answerMarks != 0 { // only the first answer counts
		mark &^= answerMarks
	}
	return marks | mark, false
}

func returnsNilError(e outcome.Event) bool {
	return e.Node.Kind == ir.NodeReturn && e.Func.ErrResult >= 0 && e.ReturnedError() == ir.No
}

func sendsErrorStatus(c ir.Call) bool { return c.Node.Response == ir.ResponseError }

// follow adds to f the paths that the first function of path takes if its last call fails.
func (p *Program) follow(f *Failure, path []ir.Call, kind outcome.ErrorKind, v view) {
	watch := failureWatcher{Program: p, view: v, call: path[0], failure: f}.watch
	after := p.outcomes.Ask(outcome.Question{
		Path: path, Outcome: outcome.Fails, Error: kind, Watch: watch, WatchesTx: true,
	})
	f.IsKnown = f.IsKnown && after.IsComplete()
	f.isExamined = f.isExamined || after.IsExamined()
	f.Repeats = f.Repeats || after.Repeats()
	hasMovedOn := func(end outcome.Ending) bool { return end.HasMovedOn }
	if after.TakesNextItem() && !slices.ContainsFunc(after.Endings(), hasMovedOn) {
		f.ends = append(f.ends, ignores) // a path that goes on in an endless loop has no ending
	}
	for _, end := range after.Endings() {
		f.isExamined = f.isExamined || dependsOnKind(path[0].Func, end)
		if end.Marks != wasAbsorbed {
			f.ends = append(f.ends, reactionOf(path[0].Func, end))
		}
	}
}

// dependsOnKind reports whether the result of f may tell errors apart although no branch does, as with
// lib.IgnoreExists(err) or err == errExists.
func dependsOnKind(f *ir.Func, end outcome.Ending) bool {
	hasUnknownResult := end.Err == ir.Unknown || f.BoolResult >= 0 && end.Answer == ir.Unknown
	return end.How == outcome.Returns && end.Marks&carriesError != 0 && hasUnknownResult
}

// markOf returns what an event with the given effects says about the treatment of the error.
func (p *Program) markOf(e outcome.Event, effects Effects) outcome.Marks {
	if !e.Node.IsCall() || e.ForOtherItem { // reactionOf judges the results
		return 0
	}
	returnsOnlyValues := !e.Node.ErrResult && (e.Node.BoolResult || e.Node.DataResult)
	switch answer := p.answerOf(e); {
	case answer == retried, answer == blamed:
		return hasAnswered
	case sendsErrorStatus(e.Call): // some refusals have no 4xx or 5xx operand, such as a redirect
		return hasAnswered
	case answer == accepted:
		return hasAccepted
	case answer == discarded:
		return hasDiscarded
	case effects.Any(Settles) && !p.onlyAcks(e.Call): // the answer is unknown; a call that can reject is assumed to
		return hasAnswered
	case !e.Told && !e.IsNew(): // a success makes the same call
		if effects&^Transacts != 0 {
			return hasGoneOn
		}
		return 0
	case effects == 0 && returnsOnlyValues: // the call only examines the error
		return 0
	case e.IsPure():
		return hasLogged
	}
	return hasActed
}

// onlyAcks reports whether all calls at or below c that settle a message are known to acknowledge it.
func (p *Program) onlyAcks(c ir.Call) bool {
	below, _ := p.pathsTo(c, Settles)
	rejects := func(path []ir.Call) bool { return !check.HasEffect(catalog.Ack)(path[len(path)-1]) }
	return len(below) > 0 && !slices.ContainsFunc(below, rejects)
}

// reactionOf returns how a path through f that has the given end treats the error.
func reactionOf(f *ir.Func, end outcome.Ending) reaction {
	has := func(marks outcome.Marks) bool { return end.Marks&marks != 0 }
	// Once a loop has gone on to another item, the results count only if they are computed from the error.
	returns := end.How == outcome.Returns && (!end.HasMovedOn || has(carriesError))
	switch {
	case has(hasMetHandled):
		return reachesHandled
	case returns && end.Err == ir.Yes:
		return returnsError
	case has(hasDiscarded):
		return discards
	case has(hasAnswered):
		return answers
	case has(hasRefused) && !has(hasAccepted): // some helpers put the status in the body of a 200
		return answers
	case end.How == outcome.Exits && !end.HasMovedOn:
		return exits
	case returns && end.Err == ir.Unknown: // return lib.Translate(err)
		return unclear
	case returns && f.ErrResult < 0 && len(f.Results) > 0: // return false
		return unclear
	case !has(hasLogged | hasActed):
		return ignores
	case has(hasGoneOn):
		return logsAndGoesOn
	case has(hasActed) && !has(hasAccepted) && f.ErrResult < 0:
		return acts
	}
	return logsAndLeaves
}
