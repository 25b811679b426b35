package protection

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/settle"
)

// A fate says whether code runs after some outcome of a step. Of several paths, the greatest counts.
type fate uint8

const (
	unrelated fate = iota // it does not follow the step, or that does not matter
	skipped
	narrowed // it marks a whole batch, and the outcome changes what it is given
	mayRun
	sometimes // it runs under a condition that only this outcome leads to
	runs
)

var fates = [...]fate{
	outcome.Never: skipped, outcome.Unknown: mayRun, outcome.Sometimes: sometimes, outcome.Always: runs,
}

// A Sequel describes how the operations of one kind depend on a step.
type Sequel struct {
	Role Role
	// Name is a noun phrase, and Detail separates the operations that share it.
	Name, Detail string
	// OnFailure applies if the step fails, and OnDuplicate if it finds its work done.
	OnFailure, OnDuplicate fate
	// Earlier reports whether such an operation may run before the step.
	Earlier bool
	// At is the call at which the path of the first such operation leaves that of the step, if any.
	At Call
}

func (q Sequel) is(r Sequel) bool { return q.Name == r.Name && q.Detail == r.Detail }

func (q Sequel) isAbout(s *Step) bool {
	return q.Name == s.String() && q.Detail == strings.Join(s.Sets, ",")
}

// fateOf returns whether next runs after o has the given outcome.
func (x *extractor) fateOf(o *occurrence, given outcome.Outcome, next *occurrence) fate {
	level, forks := ir.CommonPrefix(o.path, next.path)
	switch {
	case level == len(next.path) && next.Role >= ack: // it follows when the function at level returns nil
		return fates[x.Outcomes.After(o.path[level:], given).Succeeds()]
	case !forks, !mayFollow(o.path[level], next.path[level]):
		return unrelated
	case next.Role == mark && level < next.unit: // another round of the relay reads its own rows
		return unrelated
	case next.Role == ack && o.Handled && level < next.unit: // another consumer has its own messages
		return unrelated
	}
	after := x.Outcomes.After(o.path[level:], given)
	answer := after.Runs(next.path[level:])
	switch {
	case answer == outcome.Never && !x.followsSuccess(o, next):
		return unrelated
	case next.Role == mark: // it may store the outcome
		unchanged := after.RunsUnchanged(next.path[level:])
		marksBatch := loopsWithout(o.path[level:], next.path[level])
		if marksBatch && answer == outcome.Always && unchanged == outcome.Unknown && x.followsSuccess(o, next) {
			return narrowed
		}
		answer = unchanged
	}
	return fates[answer]
}

// loopsWithout reports whether a loop repeats the end of path but not c, a call in its first function.
func loopsWithout(path []ir.Call, c ir.Call) bool {
	f := c.Func
	if head := cfg.InnermostLoop(f, f.BlockOf(path[0].Node)); head >= 0 && !cfg.InLoop(f, f.BlockOf(c.Node), head) {
		return true
	}
	return isInLoop(path[1:])
}

func isInLoop(path []ir.Call) bool {
	return slices.ContainsFunc(path, func(c ir.Call) bool { return c.Node.InLoop })
}

// mayFollow reports whether the call b of a function can run after its call a.
func mayFollow(a, b ir.Call) bool {
	return b.Node.Kind == ir.NodeDefer || cfg.GraphOf(a.Func).Precedes(a.Node, b.Node)
}

// followsSuccess reports whether next may run after o has succeeded.
func (x *extractor) followsSuccess(o, next *occurrence) bool {
	level, forks := ir.CommonPrefix(o.path, next.path)
	// The call at the fork stands for all the steps below it, which then share one evaluation.
	return forks && x.Outcomes.After(o.path[level:level+1], outcome.Succeeds).Runs(next.path[level:]) != outcome.Never
}

// duplicateOutcome returns how the call of o tells that it took no effect, and whether that is certain.
func duplicateOutcome(o *occurrence) (_ outcome.Outcome, certain bool) {
	switch {
	case o.effect == nil: // a key-value store
	case o.Verb == verbInsert && o.Conflict == sqltext.ConflictNone:
		return outcome.Conflicts, true
	case o.effect.Op == catalog.Conditional: // it depends on the call
		return outcome.NoRow, false
	case last(o.path).Node.ErrResult && slices.ContainsFunc(kindTests(last(o.path)), isNoRowTest):
		if s := o.effect.Statement; s == nil || s.Returning {
			return outcome.NotFound, true
		}
	}
	return outcome.NoRow, true
}

// fateOfFailure returns whether next runs if o fails. An evaluation is costly, so only the pairs that
// comparison.ignoredFailure can report are related.
func (x *extractor) fateOfFailure(o, next *occurrence) fate {
	switch {
	case next.Role == ack && x.resumesWork(o, next):
		return skipped
	case next.Role == ack, next.Role == commit:
	case next.Role == mark && !o.Role.writes():
	case o.Role == outbox && next.Role == success:
	case o.Role == inbox && next.Role.isEffect():
	default:
		return unrelated
	}
	return x.fateOf(o, outcome.Fails, next)
}

// resumesWork reports whether o answers a failure, as a dead letter does, and end follows its own failure
// only because a loop tries the work again. The evaluator takes that attempt to succeed.
func (x *extractor) resumesWork(o, end *occurrence) bool {
	mayBeRetried := o.Handled && isInLoop(o.path) && cfg.OnErrorPath(o.path)
	if !mayBeRetried || x.fateOf(o, outcome.Fails, end) < mayRun {
		return false
	}
	isKept, _ := x.afterFailure(o.path)
	return isKept
}

// fateOfDuplicate returns whether next runs if o takes no effect. A duplicate may always be acknowledged.
func (x *extractor) fateOfDuplicate(o, next *occurrence) fate {
	if !o.appliesOnce() || next.Role == ack || next.Role == success {
		return unrelated
	}
	// The function that starts a consumer may start others, whose work is not about this message.
	level, forks := ir.CommonPrefix(o.path, next.path)
	startsConsumer := func(c ir.Call) bool { return c.Node.StartsGoroutine() || c.Node.InLoop }
	if unit := x.unitOf(o.path); forks && o.Handled && level < unit && slices.ContainsFunc(o.path[level:unit+1], startsConsumer) {
		return unrelated
	}
	given, certain := duplicateOutcome(o)
	if result := x.fateOf(o, given, next); certain || result != runs {
		return result
	}
	return mayRun
}

// setSequels records what depends on the outcome of o.
func (b *builder) setSequels(o *occurrence) {
	if o.Role == read && o.Handled {
		o.IsRetried = b.alwaysRejects(o, outcome.Fails)
	}
	if !o.Role.isEffect() {
		return
	}
	if o.appliesOnce() {
		b.setCountUse(o)
	}
	for i, next := range b.steps {
		isRecord := next.Role == mark || next.Role == inbox
		mayDepend := isRecord || o.appliesOnce() && next.Role.isEffect() && !next.Auxiliary
		if next != o && mayDepend && !b.isRemedy(o, next) {
			b.addSequel(o, next)
			if b.fateOfDuplicate(o, next) >= mayRun {
				o.AfterRefusal = append(o.AfterRefusal, i)
			}
		}
	}
	b.setRelations(o)
	b.setMarks(o)
	for _, next := range b.ends {
		if next.Role != commit || b.concernsCommit(o, next) {
			b.addSequel(o, next)
		}
	}
	if slices.ContainsFunc(o.Sequels, func(q Sequel) bool { return q.OnFailure != unrelated }) {
		b.setRemedies(o)
	}
}

// concernsCommit reports whether it matters if the commit end follows an outcome of o.
func (b *builder) concernsCommit(o, end *occurrence) bool {
	switch {
	case o.Role == outbox: // the change may be in another transaction
		return true
	case !o.Role.writes(): // a relay may roll its mark back
		if !slices.ContainsFunc(o.Sequels, func(q Sequel) bool { return q.Role == mark }) {
			return false
		}
	case len(o.Partners) == 0:
		return false
	}
	// If a function has committed the write, the commits of its callers end other transactions.
	outer, _ := ir.CommonPrefix(o.path, end.path)
	return !slices.ContainsFunc(b.ends, func(other *occurrence) bool {
		level, forks := ir.CommonPrefix(o.path, other.path)
		return other.Role == commit && level > outer && (!forks || mayFollow(o.path[level], other.path[level]))
	})
}

// setRemedies records the steps that may excuse a sequel which runs although o has failed.
func (b *builder) setRemedies(o *occurrence) {
	for i, next := range b.steps {
		if next.Role == reject && b.fateOf(o, outcome.Fails, next) >= mayRun {
			o.Rejections = append(o.Rejections, i)
			if b.fateOf(o, outcome.Fails, next) == runs {
				deadLetters := b.Recovery.KeepsRejected(last(next.path).Func)
				o.IsRetried = o.IsRetried || next.asksAgain() || deadLetters.IsSafe()
				o.MayBeDeadLetter = o.MayBeDeadLetter || deadLetters.IsValid()
			}
		}
		if next != o && next.Role != read && b.isRemedy(o, next) {
			o.Remedies = append(o.Remedies, i)
		}
	}
}

// asksAgain reports whether o is a rejection that is known to ask for another delivery.
func (o *occurrence) asksAgain() bool {
	return o.Role == reject && settle.AlwaysAsksAgain(last(o.path).Node)
}

// alwaysRejects reports whether an outcome of o leads to a request for another delivery, and never to an acknowledgement.
func (b *builder) alwaysRejects(o *occurrence, given outcome.Outcome) bool {
	rejects := func(next *occurrence) bool { return next.asksAgain() && b.fateOf(o, given, next) == runs }
	acks := func(end *occurrence) bool {
		return end.isAckCall() && b.fateOf(o, given, end) >= mayRun
	}
	return slices.ContainsFunc(b.steps, rejects) && !slices.ContainsFunc(b.ends, acks)
}

// isRemedy reports whether next runs only if o fails.
func (x *extractor) isRemedy(o, next *occurrence) bool {
	return !x.followsSuccess(o, next) && x.fateOf(o, outcome.Fails, next) >= mayRun // the first test is the cheap one
}

func (b *builder) addSequel(o, next *occurrence) {
	q := Sequel{Role: next.Role, OnFailure: b.fateOfFailure(o, next), OnDuplicate: b.fateOfDuplicate(o, next), Earlier: precedes(next, o)}
	if q.OnFailure == unrelated && q.OnDuplicate == unrelated && !q.Earlier {
		return
	}
	q.Name, q.Detail = next.String(), strings.Join(next.Sets, ",")
	i := slices.IndexFunc(o.Sequels, q.is)
	if i < 0 {
		if level, forks := ir.CommonPrefix(o.path, next.path); forks {
			q.At = b.place(next.path[level].Func, next.path[level].Node.Pos)
		}
		o.Sequels = append(o.Sequels, q)
		return
	}
	all := &o.Sequels[i]
	all.OnFailure, all.OnDuplicate, all.Earlier = max(all.OnFailure, q.OnFailure), max(all.OnDuplicate, q.OnDuplicate), all.Earlier || q.Earlier
}

// setCountUse follows the row count of o up to the function that discards it or fails.
func (x *extractor) setCountUse(o *occurrence) {
	if given, certain := duplicateOutcome(o); given != outcome.NoRow || !certain {
		return
	}
	for level, c := range slices.Backward(o.path) {
		after := x.Outcomes.After(o.path[level:], outcome.NoRow)
		o.NoRowFails = after.Succeeds() == outcome.Never
		o.CountDropped = !o.NoRowFails && c.Node.ResultsIgnored
		if o.NoRowFails || o.CountDropped || len(c.Func.Results) == ir.Btoi(c.Func.ErrResult >= 0) {
			return
		}
	}
}

// isAckCall reports whether o acknowledges the message by a call, rather than by returning.
func (o *occurrence) isAckCall() bool { return o.Role == ack && len(o.path) > 0 }
