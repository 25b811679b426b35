package facts

import (
	"cmp"
	"errors"
	"go/ast"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file decides whether a fix may turn an ignored failure into a retry:
//
//	reserve(order)                      // would run twice
//	if err := save(order); err != nil { // would run twice, perhaps after a newer message
//		return err                      // added by the fix
//	}
//	notify(order)                       // would not run while save fails
//
// Each step of the handler (see attempt.go) must pass a series of checks, one for each kind of harm.
// Most of them rely on the verdicts of the linter's own rules, which verdicts.go collects.

// Durable are the effects that outlast a handler.
const Durable = WritesStore | Publishes | CallsOut

// MayRepeat returns nil if a handler may stop when the call at s fails, and get its message again later.
//
// The steps up to and including that call then run twice, since a call that has timed out may
// still take effect. All steps may run after those of a newer message. Only a safe verdict permits either.
func MayRepeat(s *edit.Site, rules Rules) error {
	p := Of(s.Package)
	attempts, err := p.attemptsAt(s)
	if err != nil {
		return err
	}
	verdicts := p.verdictsOf(s.Module, rules)
	checks := []stepCheck{
		retry.checkTwice,
		retry.checkLate,
		retry.checkSkipped,
		retry.checkUndone,
		retry.checkRecorded,
		retry.checkKnown,
	}
	for _, a := range attempts {
		r := retry{Program: p, ruleVerdicts: verdicts, attempt: a, name: s.CalleeName(s.Call)}
		for _, checkStep := range checks {
			for _, st := range a.steps {
				if err := checkStep(r, st); err != nil {
					return err
				}
			}
		}
		if name := r.changedVariable(s.Module); name != "" {
			return errors.New("the fix cannot rule out that a retry finds " + name + " changed by the first attempt, " +
				"and may be skipped or counted twice")
		}
	}
	return nil
}

// A retry is an attempt that would be made again because its call has failed.
type retry struct {
	*Program
	*ruleVerdicts
	attempt
	name string // of the call that fails, for messages
}

// A stepCheck returns the reason why a step of an attempt rules out a retry, or nil.
type stepCheck func(retry, step) error

// writes reports whether st changes a store. A helper that is given its SQL text has no effect of its own,
// but missinginbox has a verdict for each path on which that text is a write.
func (r retry) writes(st step) bool {
	return r.ownEffects(st.Call).Any(WritesStore) || r.duplicates().on(st) != nil
}

// isWork reports whether st has an effect outside the handler.
func (r retry) isWork(st step) bool {
	return r.writes(st) || r.ownEffects(st.Call).Any(Durable) || r.usesSystem(st) || st.Node.Kind == ir.NodeSend
}

// checkTwice requires that a step has no further effect when it runs again.
func (r retry) checkTwice(st step) error {
	effects, access := r.ownEffects(st.Call), st.Node.KeyAccess
	switch {
	case st.phase == afterCall && !r.sharesItemLoop(st.path): // the failed attempt does not get that far
		return nil
	case r.writes(st):
		return r.checkWriteTwice(st)
	case effects.Any(CallsOut):
		// A duplicate check before the request would stop the second attempt even if the first has sent nothing.
		unfit := []verdict.Code{verdict.NotRedelivered, verdict.Claimed, verdict.ConditionalWrite, verdict.UniqueKey}
		if !r.requests().provesSafe(st, unfit...) {
			return errors.New("the fix cannot show that " + st.describe() + " is idempotent")
		}
	case effects.Any(Publishes):
		return errors.New("the fix cannot rule out that a retry would send the message of " + st.describe() + " twice")
	case r.usesSystem(st):
		return errors.New("the fix cannot show that " + st.describe() + " is idempotent")
	case st.Node.Kind == ir.NodeSend, st.Node.Kind == ir.NodeBuffer:
		return errors.New("a retry may repeat what " + st.Func.Name + " adds to a channel or a list")
	case access != nil && access.Op != ir.KeyGet && access.Op != ir.KeyDelete:
		return errors.New("a retry may find what " + st.Func.Name + " has put in a map or a cache, " +
			"and may be skipped or counted twice")
	}
	return nil
}

// checkWriteTwice is checkTwice for a write to a store.
func (r retry) checkWriteTwice(st step) error {
	if r.firesTriggerAgain(st) {
		return errors.New("a retry may fire a trigger of " + st.table().String() + " twice")
	}
	// A subquery on the same table may select another row the second time.
	rereads := st.Node.HasEffect(func(e *ir.Effect) bool {
		return e.Statement != nil && e.Statement.Rereads && e.Statement.Verb != sqltext.VerbInsert
	})
	// NotRedelivered would no longer hold after the fix.
	if rereads || !r.duplicates().alongPath(st).provesSafe(st, verdict.NotRedelivered) {
		return errors.New("the fix cannot show that " + st.describe() + " is idempotent")
	}
	return nil
}

// firesTriggerAgain reports whether a second run of the write st may fire a trigger whose effects add up.
func (r retry) firesTriggerAgain(st step) bool {
	chain := r.chainOf(st)
	mayMatchAgain := func(e *ir.Effect) bool { return !store.ChangesRowOnce(e, chain) }
	addsUp := func(t sqltext.Trigger) bool { return t.Accumulates && (!t.PerRow || st.Node.HasEffect(mayMatchAgain)) }
	return slices.ContainsFunc(r.possibleTables(st.table()), func(t *sqltext.Table) bool { return slices.ContainsFunc(t.Triggers, addsUp) })
}

// checkSkipped requires that st is not work that runs after the failure today. With the fix,
// such work would never be done for a message whose call fails each time.
func (r retry) checkSkipped(st step) error {
	if st.phase == afterCall && r.isWork(st) && r.prog.Outcomes.After(r.Path, outcome.Fails).Runs(st.path) != outcome.Never {
		return errors.New(st.describe() + " may run although " + r.name + " has failed, and the fix would skip it")
	}
	return nil
}

// checkUndone requires that st is not an earlier write that the code commits in spite of the failure.
// The fix would roll such a write back.
func (r retry) checkUndone(st step) error {
	switch {
	case st.phase != beforeCall, !r.writes(st):
		return nil
	case st.Node.HasEffect(classify.IgnoresDuplicates) && !st.Node.ResultsIgnored:
		return nil // the insert of a duplicate check should be rolled back with the work
	case !paths.TransactionsOf(r.prog.Program).MayBeOpen(st.path):
		return nil
	}
	isInCallback := slices.ContainsFunc(r.Path, check.HasEffect(catalog.RunInTx))
	if commits, _ := r.prog.Outcomes.Commits(r.Path, outcome.Fails, isInCallback); commits != outcome.Never {
		return errors.New(st.describe() + " may be committed although " + r.name + " has failed, " +
			"and the fix would roll it back")
	}
	return nil
}

// checkRecorded requires that a write which outlasts the failure does not change what the next attempt does:
//
//	if isPaid(id) { return nil } // the retry returns here
//	markPaid(id)
//	err := ship(id)
func (r retry) checkRecorded(st step) error {
	if !r.writes(st) {
		return nil
	}
	isFaulty := func(o observation) bool {
		return o.Code.Verdict() == verdict.Unsafe && paths.OnPath(st.path, o.Site.At.Func)
	}
	if slices.ContainsFunc(r.claims()[st.Node], isFaulty) {
		return errors.New("the deduplication check before " + st.describe() + " may skip a retry, " +
			"or let it through twice")
	}
	// The write stays if a later part of the call fails outside the write's transaction.
	mayFailApart := func(other step) bool {
		if other.phase != inCall || !r.ownEffects(other.Call).Any(Durable|ReadsStore) || !st.precedes(other) {
			return false
		}
		return paths.TransactionsOf(r.prog.Program).Share(st.path, other.path) != paths.Together
	}
	// A retry notices the write through its result, an earlier read of its table, or the duplicate check
	// of a later write.
	mayNotice := func(other step) bool {
		if r.dependsOnResult(other, st) {
			return true
		}
		if r.ownEffects(other.Call).Any(ReadsStore) {
			mayRead := func(e *ir.Effect) bool { return e.MayUse(st.table()) }
			return other.precedes(st) && (other.table().IsUnknown() || other.Node.HasEffect(mayRead))
		}
		isLaterWrite := r.writes(other) && st.precedes(other)
		return isLaterWrite && r.guards().DuplicateGuard(r.guards().FromFrames(other.path)).IsValid()
	}
	if slices.ContainsFunc(r.steps, mayFailApart) && slices.ContainsFunc(r.steps, mayNotice) {
		return errors.New(st.describe() + " stays if " + r.name + " fails, " +
			"so a retry may skip the rest or do it differently")
	}
	return nil
}

// dependsOnResult reports whether st is work that may depend on the row count or the returned row of an
// earlier write. A write that has changed a row may find none in a retry:
//
//	if deleteCart(id) == 0 { return nil }
//	err := ship(id)
func (r retry) dependsOnResult(st, write step) bool {
	if write.Node.ResultsIgnored || !r.isWork(st) || !write.precedes(st) {
		return false
	}
	after := func(o outcome.Outcome) *outcome.Result { return r.prog.Outcomes.After(write.path, o) }
	switch {
	case after(outcome.NoRow).Runs(st.path) == outcome.Never: // a retry would skip st, unless it only handles errors
		return after(outcome.Succeeds).Runs(st.path) != outcome.Never
	case after(outcome.OneRow).Runs(st.path) == outcome.Never: // only a retry would run st
		return true
	}
	return after(outcome.NoRow).RunsUnchanged(st.path) != outcome.Always
}

// checkKnown requires that the analysis knows what a step does.
func (r retry) checkKnown(st step) error {
	if !st.Node.IsCall() {
		return nil
	}
	if cmp.Or(r.pass.Unresolved(st.Call), r.pass.UnreadLibrary(st.Node), r.pass.UnreadService(st.Node)).IsValid() {
		return errors.New("it is not known whether " + st.describe() + " may run again or later")
	}
	return nil
}

// usesSystem reports whether st may change a file or start a process, on which no rule has a verdict.
// It goes by the name of the callee, so it counts os.Stat, and misses an io.Copy to a file that is open already.
func (p *Program) usesSystem(st step) bool {
	n, symbol := st.Node, strings.TrimLeft(calleeSymbol(st.Node), "(*")
	switch name := heuristic.Unqualified(symbol); {
	case !n.ErrResult: // any access to the system can fail
		return false
	case n.WritesBody(): // each attempt has its own HTTP response
		return false
	case strings.HasPrefix(symbol, "fmt.Fprint") && p.printsHarmlessly(st.Call):
		return false
	case strings.HasPrefix(symbol, "os."), strings.HasPrefix(symbol, "os/exec."):
		return !strings.HasPrefix(name, "Read")
	case strings.HasPrefix(name, "Write"), strings.HasPrefix(name, "Fprint"), name == "Encode":
		isBuffer := strings.HasPrefix(symbol, "bytes.") || strings.HasPrefix(symbol, "strings.")
		return !isBuffer && !p.hasOwnWriter(st.Call)
	}
	return false
}

// memoryWriter matches the constructors of buffers and hashes in the standard library.
var memoryWriter = regexp.MustCompile(`^(bytes|hash/\w+|crypto/(hmac|md5|sha\d+))\.New`)

// hasOwnWriter reports whether the receiver or first argument of c is a writer that its function has made,
// and that leaves nothing for the next attempt. A wrapper is judged by what it wraps:
//
//	sha256.New().Write(body)            // true
//	json.NewEncoder(s.ledger).Encode(e) // false
func (p *Program) hasOwnWriter(c ir.Call) bool {
	if len(c.Node.Args) == 0 {
		return false
	}
	writer := c.Node.Args[0].Unwrap()
	if writer == nil || writer.Kind != ir.ValueCall {
		return false
	}
	constructor := ir.Call{Func: c.Func, Node: c.Func.Nodes[writer.Index]}
	symbol := calleeSymbol(constructor.Node)
	if name := heuristic.Unqualified(symbol); name == "NewEncoder" || name == "NewWriter" {
		return p.printsHarmlessly(constructor) || p.hasOwnWriter(constructor)
	}
	return memoryWriter.MatchString(symbol)
}

// printsHarmlessly reports whether the first argument of c is standard output or error, or the address
// of a local buffer. The IR records neither.
func (p *Program) printsHarmlessly(c ir.Call) bool {
	s := p.module.Site(c.Node.Pos.Start())
	if s == nil {
		return false
	}
	call := s.Call
	if inner, ok := edit.ReceiverOf(call).(*ast.CallExpr); ok { // both calls of NewEncoder(&b).Encode(v) start there
		call = inner
	}
	if len(call.Args) == 0 {
		return false
	}
	if buffer := s.Var(addressedBuffer(s.File, call.Args[0])); buffer != nil {
		return edit.Declares(s.Body(), buffer)
	}
	writer := s.VarOf(call.Args[0])
	return writer != nil && writer.Pkg().Path() == "os"
}

// table returns the table that st reads or writes.
func (st step) table() ir.TableID {
	for _, e := range st.Node.Effects {
		if !e.KnownTable().IsUnknown() || e.TableName().By != 0 {
			return e.TableID()
		}
	}
	return ir.TableID{}
}

// describe names st in a message to the user.
func (st step) describe() string {
	if st.table().String() != "" && st.Node.HasEffect(func(e *ir.Effect) bool { return e.Kind != catalog.Read }) {
		return "the write to " + st.table().String()
	}
	return cmp.Or(st.Node.Text, "a statement") + " in " + ir.DeclaredName(st.Func.Name)
}
