package protection

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// A fate says whether code runs after some outcome of a step. Of several paths, the greatest counts.
type fate uint8

const (
	unrelated fate = iota // it does not follow the step
	skipped
	mayRun
	runs
)

// fateIf returns the fate of code that a path reaches.
func fateIf(doubtful bool) fate {
	if doubtful {
		return mayRun
	}
	return runs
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
	At      Call
}

func (q Sequel) is(r Sequel) bool { return q.Name == r.Name && q.Detail == r.Detail }

// An ascent holds the signals that an outcome of a step causes. Element i is what the function
// at level i of the step's path returns, and the last one is the outcome itself.
type ascent [][]signal

func (x *extractor) ascend(o *occurrence, outcome signal) ascent {
	up := make(ascent, len(o.path)+1)
	up[len(o.path)] = []signal{outcome}
	for level := range slices.Backward(o.path) {
		for _, s := range up[level+1] {
			for _, r := range x.reactionAt(o, level, s).returns {
				if !slices.Contains(up[level], r) {
					up[level] = append(up[level], r)
				}
			}
		}
	}
	return up
}

// reactionAt returns the reaction of the function at a level of o's path to a signal from below.
func (x *extractor) reactionAt(o *occurrence, level int, s signal) *reaction {
	c := o.path[level]
	runsTx := c.Node.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.RunInTx })
	switch {
	case c.Node.Kind != ir.NodeCall: // the caller may wait for the goroutine
		s = signal{doubtful: true}
	case level == len(o.path)-1, runsTx:
	case c.Node.Dynamic == nil && !x.Calls.MayCall(c.Func, c.Node, o.path[level+1].Func.Symbol): // a library's callback
		s.doubtful = true
	}
	return x.reactionTo(c, s)
}

// fateOf returns whether next runs after the outcome of o that up describes.
func (x *extractor) fateOf(o *occurrence, up ascent, next *occurrence) fate {
	level, forks := ir.CommonPrefix(o.path, next.path)
	result := unrelated
	switch {
	case up == nil:
	case level == len(next.path) && next.Role >= ack: // it follows when the function at level returns nil
		result = skipped
		for _, s := range up[level] {
			if s.err != ir.Yes {
				result = max(result, fateIf(s.doubtful))
			}
		}
	case forks:
		if x.followsSuccess(o, next) {
			result = skipped
		}
		for _, s := range up[level+1] {
			result = max(result, x.reactionAt(o, level, s).calls[next.path[level].Node])
		}
		if result == runs && slices.ContainsFunc(next.path[level+1:], dependsOnFlag) {
			result = mayRun
		}
	}
	return result
}

// followsSuccess reports whether next may run after o has succeeded.
func (x *extractor) followsSuccess(o, next *occurrence) bool {
	level, forks := ir.CommonPrefix(o.path, next.path)
	return forks && x.reactionTo(o.path[level], succeeded).calls[next.path[level].Node] != unrelated
}

// dependsOnFlag reports whether an argument, which may tell of an outcome, decides whether c runs.
func dependsOnFlag(c ir.Call) bool {
	return slices.ContainsFunc(cfg.GraphOf(c.Func).Decisions(c.Node), func(d cfg.Decision) bool {
		return d.If != nil && (d.If.Equals != nil || d.If.Key.Kind == ir.KeyParam || d.If.Key.Kind == ir.KeyFree)
	})
}

// duplicateSignal returns how the call of o tells that it took no effect.
func duplicateSignal(o *occurrence) signal {
	fails := signal{err: ir.Yes, expected: true}
	c := last(o.path)
	returnsRows := o.effect != nil && o.effect.Statement != nil && o.effect.Statement.Returning
	switch n := c.Node; {
	case o.effect == nil: // a key-value store
	case o.Verb == verbInsert && o.Conflict == sqltext.ConflictNone:
		return fails
	case !n.ErrResult && !n.ErrField: // the result is one row, whose absence is an error
		return fails
	case returnsRows && slices.ContainsFunc(kindTests(c), isNoRowTest): // the same, as the code shows
		return fails
	case returnsRows, o.effect.Op == catalog.Conditional: // it depends on the call
		return signal{inResults: true, doubtful: true}
	}
	return signal{err: ir.No, answer: ir.No, expected: true, inResults: true}
}

// setSequels records what depends on the outcome of o.
func (b *builder) setSequels(o *occurrence) {
	if !o.Role.isEffect() {
		return
	}
	n := last(o.path).Node
	failure := b.ascend(o, signal{err: ir.Yes, doubtful: !n.ErrResult && !n.ErrField}) // a batch reports its errors later
	var duplicate ascent
	if o.appliesOnce() {
		duplicate = b.ascend(o, duplicateSignal(o))
		o.setCountUse(duplicate)
	}
	for i, next := range b.steps {
		if next == o || next.Role == read {
			continue
		}
		if b.fateOf(o, failure, next) >= mayRun && !b.followsSuccess(o, next) {
			o.Remedies = append(o.Remedies, i)
		} else if next.Role == mark || next.Role == inbox || duplicate != nil && next.Role.isEffect() && !next.Auxiliary {
			b.addSequel(o, next, failure, duplicate)
		}
	}
	for _, next := range b.ends {
		b.addSequel(o, next, failure, duplicate)
	}
}

func (b *builder) addSequel(o, next *occurrence, failure, duplicate ascent) {
	q := Sequel{Role: next.Role, OnFailure: b.fateOf(o, failure, next), OnDuplicate: b.fateOf(o, duplicate, next), Earlier: precedes(next, o)}
	if q.OnFailure == unrelated && q.OnDuplicate == unrelated && !q.Earlier {
		return
	}
	q.Name, q.Detail = next.String(), strings.Join(next.Sets, ",")
	if level, forks := ir.CommonPrefix(o.path, next.path); forks {
		q.At = b.place(next.path[level].Func, next.path[level].Node.Pos)
	}
	i := slices.IndexFunc(o.Sequels, q.is)
	if i < 0 {
		o.Sequels = append(o.Sequels, q)
		return
	}
	all := &o.Sequels[i]
	all.OnFailure, all.OnDuplicate, all.Earlier = max(all.OnFailure, q.OnFailure), max(all.OnDuplicate, q.OnDuplicate), all.Earlier || q.Earlier
}

// setCountUse follows the row count of o up to the function that discards it or fails.
func (o *occurrence) setCountUse(duplicate ascent) {
	for level, c := range slices.Backward(o.path) {
		succeeds := func(s signal) bool { return s.err != ir.Yes }
		switch got := duplicate[level+1]; {
		case !slices.ContainsFunc(got, func(s signal) bool { return s.answer != ir.Unknown && !s.doubtful }):
			return
		case c.Node.ResultsIgnored:
			o.CountDropped = true
			return
		case len(duplicate[level]) > 0 && !slices.ContainsFunc(duplicate[level], succeeds):
			o.NoRowFails = true
			return
		}
	}
}
