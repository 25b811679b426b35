package facts

import (
	"errors"
	"go/ast"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/settle"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file checks that an inbox would not skip a redelivery on which the handler relies.
//
// The inbox fix adds a claim to a transaction: an insert of the message's ID. Once the claim is committed,
// each later delivery of the message is skipped. That loses work if the code commits, and then asks for
// the message again:
//
//	if tag.RowsAffected() == 0 { return false, nil } // the transaction commits
//	...
//	if !found { m.Nak() }
//
// To find such a path, the handler is evaluated once for each statement in the transaction, and each
// outcome of that statement. The fix has not been applied yet, so a claimWatcher works out where on a
// path the transaction would end. Each path that commits must accept the message.
//
// That evaluation starts at the statement, so it misses an answer that was given before:
//
//	if !ready { m.Nak() } // and goes on
//
// Each such refusal is therefore evaluated too, and must not lead to a statement of the transaction.

// A Commit says how the transaction of a claim commits.
type Commit uint8

// The ways to commit. The first two describe an existing transaction, and the others one that the fix adds.
const (
	// CommitByCall means that the function calls Commit itself.
	CommitByCall Commit = iota
	// CommitOnReturn means that the function is a callback, which commits by returning no error.
	CommitOnReturn
	// CommitAtEnd means that the fix adds a commit below the code.
	CommitAtEnd
	// CommitByDo means that the code becomes a callback, which an error of any of its calls rolls back.
	CommitByDo
)

// MayClaim returns nil if the handlers are shown to need no redelivery once the transaction around code
// has committed. code is a part of the function of s.
func MayClaim(s *edit.Site, code ast.Node, commit Commit) error {
	p := Of(s.Package)
	chains, err := p.redeliveredChains(s)
	if err != nil {
		return err
	}
	statements, err := p.claimedStatements(s, code)
	if err != nil {
		return err
	}
	for _, chain := range chains {
		callers := chain.Path[:len(chain.Path)-1]
		refusals, err := p.refusalsAround(chain)
		if err != nil {
			return err
		}
		for _, statement := range statements {
			path := slices.Concat(callers, statement)
			for _, given := range outcomesUnder(commit) {
				w := claimWatcher{
					Program: p, view: viewOf(s, nil), fn: funcOf(s), code: code, commit: commit,
					path: path, given: given,
				}
				if err := w.check(&chain.Handler); err != nil {
					return err
				}
			}
			if err := p.checkNotRefusedBefore(path, refusals); err != nil {
				return err
			}
		}
	}
	return nil
}

// refusalsAround returns the steps around the last call of chain that may nack the message or send an
// error status. It omits deferred calls, which a claimWatcher sees when they run.
func (p *Program) refusalsAround(chain paths.Chain) ([]step, error) {
	w := p.newStepWalker()
	w.visitAround(chain)
	if w.entered > limit.FixCallees.Max() {
		return nil, errors.New("the handler is too large for the fix to verify that it needs no redelivery")
	}
	isNack := func(e *ir.Effect) bool { return e.Kind == catalog.Nack || e.Kind == catalog.Requeue }
	isDeferred := func(c ir.Call) bool { return c.Node.Kind == ir.NodeDefer }
	var refusals []step
	for _, st := range w.steps {
		maySendError := st.Node.Response == ir.ResponseError || st.Node.Response == ir.ResponseUnknown
		refuses := maySendError || st.Node.HasEffect(isNack)
		if refuses && !slices.ContainsFunc(st.path, isDeferred) {
			refusals = append(refusals, st)
		}
	}
	return refusals, nil
}

// checkNotRefusedBefore returns an error if the last call of path may follow one of the refusals of its message.
func (p *Program) checkNotRefusedBefore(path []ir.Call, refusals []step) error {
	untilNextMessage := func(e outcome.Event, marks outcome.Marks) (_ outcome.Marks, stop bool) {
		return marks, settle.TakesMessage(e)
	}
	for _, refusal := range refusals {
		if !refusal.precedes(step{path: path}) {
			continue
		}
		after := p.prog.Outcomes.Ask(outcome.Question{Path: refusal.path, Outcome: outcome.Succeeds, Watch: untilNextMessage})
		if after.Runs(path) != outcome.Never {
			return errors.New("the code may refuse the message with " + describeCall(refusal.Call) +
				" and go on to commit, but a redelivery would skip the work")
		}
	}
	return nil
}

// claimedStatements returns the call paths from the function of s to the reads and writes that code runs.
func (p *Program) claimedStatements(s *edit.Site, code ast.Node) ([][]ir.Call, error) {
	var statements [][]ir.Call
	for _, c := range callsOfNode(s, code) {
		if c.Func != funcOf(s) || !p.reachable([]ir.Call{c}).Any(ReadsStore|WritesStore) {
			continue
		}
		below, complete := p.pathsTo(c, ReadsStore|WritesStore)
		if !complete || len(below) == 0 {
			return nil, errors.New("not all statements below " + describeCall(c) + " could be listed")
		}
		statements = append(statements, below...)
	}
	return statements, nil
}

// outcomesUnder returns the outcomes of a statement after which its transaction may commit.
// A transaction that the fix adds is rolled back after each failure.
func outcomesUnder(commit Commit) []outcome.Outcome {
	if commit == CommitByCall || commit == CommitOnReturn {
		return []outcome.Outcome{outcome.NoRow, outcome.Succeeds, outcome.Fails}
	}
	return []outcome.Outcome{outcome.NoRow, outcome.Succeeds}
}

// The marks that a claimWatcher sets on a path, besides the answers of answers.go.
const (
	committed    = firstFreeMark << iota // the transaction has committed
	rolledBack                           // the transaction has been rolled back
	calleeFailed                         // the latest callee with an error result has failed
	notedNoRow                           // a write has found no row, and that has caused a call such as a log
	madeUpForRow                         // a write has found no row, and that has caused work such as an insert
)

// A claimWatcher marks the paths that follow one outcome of one statement.
type claimWatcher struct {
	*Program
	view
	fn     *ir.Func // the function that gets the claim
	code   ast.Node // the part of fn that the claim covers
	commit Commit
	path   []ir.Call       // the calls from the handler to the statement
	given  outcome.Outcome // the outcome of the statement
}

// check returns an error if a path through h may commit although the message has to come again.
func (w claimWatcher) check(h *handlers.Handler) error {
	statement := lastInSource(w.path)
	part := w.messages().AnswerPart(w.path[0].Func)
	after := w.outcomes.Ask(outcome.Question{Path: w.path, Outcome: w.given, Part: part, Watch: w.watch, WatchesTx: true})
	if !after.IsComplete() {
		return errors.New("not all that follows " + describeCall(statement) + " could be evaluated, " +
			"so the code may rely on a redelivery that the inbox would skip")
	}
	for _, end := range after.Endings() {
		switch {
		case end.Marks&committed == 0: // without a commit, the inbox lets the next delivery through
		case w.finalAnswer(h, w.path, end) != accepted:
			return errors.New("after " + describeCall(statement) +
				", the code may commit and still refuse the message, but a redelivery would skip the work")
		case end.Marks&(notedNoRow|madeUpForRow) == notedNoRow: // someone may read the log and replay the message
			return errors.New("the code goes on if its write finds no row, " +
				"and the inbox would then skip a replay of that message")
		}
	}
	return nil
}

// watch implements [outcome.Question.Watch]. It stops a path at a rollback, at the next message, or
// once the path has both committed and answered.
func (w claimWatcher) watch(e outcome.Event, marks outcome.Marks) (_ outcome.Marks, stop bool) {
	if marks&(committed|rolledBack) == 0 {
		marks = w.followTx(e, marks)
	}
	answer := w.answerOf(e)
	marks = withAnswer(marks, answer, e.Node)
	if answer == 0 {
		marks |= w.reactionToNoRow(e)
	}
	isDecided := marks&committed != 0 && isAnswered(marks)
	return marks, marks&rolledBack != 0 || isDecided || settle.TakesMessage(e)
}

// followTx adds the mark committed or rolledBack if e shows that the transaction has ended.
func (w claimWatcher) followTx(e outcome.Event, marks outcome.Marks) outcome.Marks {
	stack := e.Path()
	level := slices.IndexFunc(stack, func(c ir.Call) bool { return c.Func == w.fn })
	if level < 0 {
		return marks
	}
	current := stack[level].Node // the operation that w.fn is executing
	pos := w.posOf(current)
	leaves := current.Kind == ir.NodeReturn
	isImplicitReturn := leaves && !pos.IsValid()
	isPastCode := pos >= w.code.End() || isImplicitReturn || settle.TakesMessage(e)
	isInCallee := level < len(stack)-1
	fails := e.Node.Kind == ir.NodeReturn && e.ReturnedError() == ir.Yes

	switch w.commit {
	case CommitByCall:
		switch {
		case w.helperMayCommit(e), e.Does(catalog.Commit):
			return marks | committed
		case leaves:
			return marks | rolledBack
		}
	case CommitOnReturn:
		if leaves {
			return marks | endOfTx(fails)
		}
	case CommitAtEnd:
		switch {
		case isPastCode:
			return marks | committed
		case leaves: // the commit takes the place of a final "return nil", and any other return skips it
			mayBeFinal := !fails && marks&anyAnswer == 0 && w.fn.ErrResult >= 0
			return marks | endOfTx(!mayBeFinal)
		}
	case CommitByDo:
		switch {
		case isPastCode:
			return marks | endOfTx(marks&calleeFailed != 0)
		case leaves:
			return marks | endOfTx(fails)
		case isInCallee && fails:
			return marks | calleeFailed
		case isInCallee && returnsNilError(e):
			return marks &^ calleeFailed
		}
	}
	return marks
}

// helperMayCommit reports whether e calls a helper that controls a transaction, and that was not evaluated.
func (w claimWatcher) helperMayCommit(e outcome.Event) bool {
	return e.Node.IsCall() && w.ownEffects(e.Call) == 0 && w.reachable([]ir.Call{e.Call}).Any(Transacts)
}

// endOfTx returns the mark for the end of a transaction, which commits unless it fails.
func endOfTx(fails bool) outcome.Marks {
	if fails {
		return rolledBack
	}
	return committed
}

// reactionToNoRow returns the mark for an event that happens because the watched write has found no row, or 0:
//
//	if n == 0 { log.Print("unknown order") } // notedNoRow
//	if n == 0 { insert(order) }              // madeUpForRow
func (w claimWatcher) reactionToNoRow(e outcome.Event) outcome.Marks {
	if w.given != outcome.NoRow || !w.ownEffects(w.path[len(w.path)-1]).Any(WritesStore) {
		return 0
	}
	if !e.Node.IsCall() {
		// The call of an evaluated helper, such as warn(id), is not an event. Its return stands for it.
		isProcedure := len(e.Func.Results) == 0 && !paths.OnPath(w.path, e.Func)
		if isProcedure && e.IsReaction() {
			return notedNoRow
		}
		return 0
	}
	switch effects := w.reachable([]ir.Call{e.Call}); {
	case effects.Any(Durable) && e.IsNew():
		return madeUpForRow
	case effects != 0:
		return 0
	case e.IsNew():
		return notedNoRow
	}
	return 0
}
