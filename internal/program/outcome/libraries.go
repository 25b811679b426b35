package outcome

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/code"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/summary"
)

// This file models the calls whose code is not evaluated.

// entry returns the catalog entry of the callee, or nil.
func (c *call) entry() *catalog.Entry { return c.run.entryOf(c.node) }

func (e *Evaluator) entryOf(n *ir.Node) *catalog.Entry {
	if n.Entry != nil || n.Iface == "" {
		return n.Entry
	}
	return e.calls.ResolveEntry(n)
}

// does reports whether the call n itself has an effect of the given kind.
func (e *Evaluator) does(n *ir.Node, kind catalog.Kind) bool {
	if len(n.Effects) == 0 && n.Entry == nil {
		entry := e.entryOf(n)
		return entry != nil && entry.Kind == kind
	}
	return n.HasEffect(func(effect *ir.Effect) bool { return effect.Kind == kind })
}

// results returns the value of c, given a function that computes each result.
func (c *call) results(result func(i int, class code.Class) *value) *value {
	values := take(&c.run.arena.lists, len(c.in.Results))
	for i, class := range c.in.Results {
		values[i] = result(i, class)
	}
	return c.state.resultOf(values)
}

// withError returns the result v of c with another error.
func (c *call) withError(v, err *value) *value { return c.withResult(v, code.Error, err) }

// withResult returns the result v of c, with part in place of what has the given class.
func (c *call) withResult(v *value, replaced code.Class, part *value) *value {
	return c.results(func(i int, class code.Class) *value {
		switch {
		case class == replaced:
			return part
		case len(c.in.Results) == 1:
			return v
		}
		return c.state.part(v, numberOf(i))
	})
}

// errorIn returns the error among the results of f.
func (s *state) errorIn(results *value, f *ir.Func) *value {
	return s.resultAt(results, f, f.ErrResult)
}

// resultAt returns one of the results of f, or zero for the index -1.
func (s *state) resultAt(results *value, f *ir.Func, index int) *value {
	switch {
	case index < 0:
		return zero
	case len(f.Results) == 1:
		return results
	}
	return s.part(results, numberOf(index))
}

// skip completes a call without evaluating any code. Its results depend on all that it is given.
func (c *call) skip() []*state {
	s := c.state
	operands := c.operands()
	c.run.lost = c.run.lost || c.run.returned != nil && c.hidesErrors()
	if ctx := c.argument(code.Context); ctx != nil && s.cancellation(ctx) != zero && c.entry() != nil && !c.run.does(c.node, catalog.Rollback) && !c.acksDespiteShutdown(ctx) {
		s.doubt(c.in) // most libraries refuse the call; a transaction ends all the same
	}
	if !c.notify(c.at, s, c.withoutHandle(c.withoutStream(operands)), true) {
		return nil
	}
	clauses := c.clauses(operands)
	if s.result = c.readReply(); s.result == nil {
		s.result = c.succeed(operands)
	}
	if clauses != nil && s.result.kind == symbol {
		s.result = clauses
	} else if clauses != nil && s.result.kind == reply && s.result.outcome == Succeeds {
		s.result = newValue(value{kind: reply, root: clauses.id, tags: clauses.tags, outcome: Succeeds})
	}
	c.failPipeline()
	rolledBack := c.receiver().id.named("rollback")
	switch {
	case !s.struck && catalog.ResultHolders.Has(c.in.Name):
		s.learn(resultHolder, s.result)
	case !s.struck:
	case catalog.PartialRollbacks.Has(c.in.Name):
		s.result, s.aborted = c.resultsOfReply(replyOf(Succeeds)), false
	case c.run.does(c.node, catalog.Rollback):
		s.learn(rolledBack, one)
		s.aborted = false
	case (s.aborted || s.fact(rolledBack) != nil) && c.run.does(c.node, catalog.Commit):
		s.result, s.aborted = c.withError(s.result, faultOf(outage)), false
	}
	return c.run.arena.only(s)
}

// withoutStream returns the operands of c without the names of the stream and the group, if c acknowledges a list of
// entries of Redis. An outer loop may take the name from the same reply as the entries, but it names none of them:
//
//	for _, s := range streams { for _, m := range s.Messages { ... }; rdb.XAck(ctx, s.Stream, group, done...) }
func (c *call) withoutStream(operands []*value) []*value {
	switch entry := c.entry(); {
	case entry == nil, entry.Kind != catalog.Ack, entry.Broker != catalog.RedisBroker:
		return operands
	case entry.Declared, entry.Inferred, c.class(len(c.args)-1) != code.Ref: // a string may name the entry
		return operands
	}
	operands = slices.Clone(operands)
	for i := range c.args {
		if c.class(i) == code.String {
			operands[i] = newSymbol(hash(i), 0)
		}
	}
	return operands
}

// withoutHandle returns the operands of c without its receiver, if c writes by an SQL text of its own. The
// handle may be a field of a struct that also holds data of other items, but it names no row.
func (c *call) withoutHandle(operands []*value) []*value {
	if entry := c.entry(); entry == nil || entry.SQL < 0 || !c.node.Recv || !c.run.does(c.node, catalog.Write) {
		return operands
	}
	return slices.Concat([]*value{newSymbol(0, 0)}, operands[1:])
}

// clauses returns a digest of the operands of c if it extends a query after the subject, and otherwise nil.
// The result of c must hold it, so that the call which runs the query is seen to get them:
//
//	db.Model(&Row{}).Where("id IN ?", sent).Update("state", "sent")
func (c *call) clauses(operands []*value) *value {
	isBuilder := len(c.in.Results) == 1 && (c.in.Class() == code.Ref || c.in.Class() == code.Data)
	if entry := c.entry(); entry == nil || entry.Kind != catalog.Bind || !isBuilder || !c.state.struck {
		return nil
	}
	id := c.fresh()
	for _, operand := range operands {
		parts := []*value{operand}
		if operand.kind == slice { // the arguments of a variadic call
			if elems, all := c.state.elements(operand); all {
				parts = elems
			}
		}
		for _, part := range parts {
			if c.hasReceiver() && part == c.receiver() { // the earlier clauses
				id = id.mix(part.id)
			} else {
				id = id.mix(c.state.clauseOperand(part))
			}
		}
	}
	return newSymbol(id, c.state.summarize(0, operands...).tags)
}

// clauseOperand returns a name for what v adds to a query. Data of the subject's item picks that item,
// even if a failure has changed the rest of its row, or its place in a list:
//
//	if err != nil { row.Attempts++ }; db.Model(&row).Update("state", "sent")
//
// A field that is assigned something else, such as a state, does count. The query may store it.
func (s *state) clauseOperand(v *value) hash {
	if sum := s.summarize(0, v); sum.tags&ownItem == 0 {
		return sum.id
	}
	id := hash(0).named("own item")
	if v.kind == boxed {
		v = v.unboxed()
	}
	if v.kind == pointer || v.kind == symbol {
		v = s.load(v)
	}
	if v.kind == record || v.kind == table {
		for i, field := range v.elems {
			if sum := s.summarize(v.keys[i].id, field); sum.tags&(anyItem|told) == 0 {
				id += sum.id // the order of the assignments does not matter
			}
		}
	}
	return id
}

// succeed returns the results of a call that does not fail by itself, and forgets what it may change.
func (c *call) succeed(operands []*value) *value {
	s, hasEffect := c.state, len(c.node.Effects) > 0 || c.node.KeyAccess != nil
	isGetter := !hasEffect && c.hasReceiver() && len(c.args) == 1 && c.in.Class() == code.String
	isPure := isGetter || c.run.isPure(c.in.Name)
	id := c.fresh()
	if isGetter || isPure && c.in.Class() == code.String { // as a key, it must be the same in each call
		id = hash(0).named(c.in.Name)
	}
	why := s.digest(id, operands...)
	// A call whose effect is only guessed from its name may instead wrap the failure that it is given.
	mayWrapFailure := why.tags&told != 0 && c.node.HasEffect(func(e *ir.Effect) bool { return e.ByName })
	if hasEffect {
		why.id, why.tags = id, s.tagsOfAnswer(why.tags)
	} else if c.run.row != nil {
		why.tags = c.afterSkippedCall(why.tags)
	}
	if !hasEffect || c.run.does(c.node, catalog.Receive) {
		why = why.ofItem(c.itemAt(s, c.at))
	}
	wrapped := c.wrappedVariable()
	if !isPure {
		c.forgetArguments(why, hasEffect)
	}
	if wrapped != nil && !hasEffect {
		s.store(wrapped, newSymbol(why.id, told))
	}
	return c.results(func(i int, class code.Class) *value {
		v := s.run.arena.derive(hash(i), why)
		switch {
		case class == code.Context:
			v.tags, v.trait = 0, traitIf(c.method() != "Context", detached) // session.Context() is the library's
			return cmp.Or(c.argument(code.Context), v)
		case !s.struck:
		case class == code.Error && !hasEffect:
			return c.errorFrom(v)
		case class == code.Error:
			return zero
		case hasEffect && !mayWrapFailure && len(c.in.Results) == 1 && class == code.Ref: // it may hold the error, as in db.Save(x).Error
			return newValue(value{kind: reply, root: v.id, tags: v.tags, outcome: Succeeds})
		}
		return v
	})
}

// tagsOfAnswer returns the tags of what a store or service answers to a request with the given ones.
func (s *state) tagsOfAnswer(request tags) tags {
	if s.struck && !s.isAtOtherItem() && request&(ownItem|reloaded) != 0 {
		return reloaded
	}
	return 0
}

// wrappedVariable returns an empty variable that later uses of the result of c may fill, or nil:
//
//	out := json.NewEncoder(&buffer)
func (c *call) wrappedVariable() *value {
	v := c.receiver()
	if v.kind == boxed {
		v = v.unboxed()
	}
	switch class := c.in.Class(); {
	case class != code.Ref && class != code.Func, c.hasReceiver():
	case (v.kind == pointer || v.kind == slice) && c.state.load(v) == zero:
		return v
	}
	return nil
}

// isPure reports whether the named function leaves its arguments as they are.
func (e *Evaluator) isPure(name string) bool {
	return name != "" && memo.Get(&e.pure, name, func(name string) bool {
		fillsArgument := strings.HasPrefix(name, "fmt.F") || strings.HasPrefix(name, "fmt.Sscan")
		return catalog.PureFuncs.Has(name) || heuristic.OutputCall.Matches(name) && !fillsArgument
	})
}

func (c *call) forgetArguments(why *value, hasEffect bool) {
	if c.in.Op == code.Go { // it may learn of the outcome at any time
		why = newSymbol(why.id, why.tags|told)
	}
	switch {
	case !hasEffect, c.run.does(c.node, catalog.Read):
	case c.run.does(c.node, catalog.Bind): // a later clause may pick any row for it: db.Model(&row).Where(id).Scan()
		why = newSymbol(why.id, why.tags|c.state.tagsOfAnswer(ownItem))
	default: // a request does not load a row into its parts, such as the URL of a queue
		why = newSymbol(why.id, why.tags&^reloaded)
	}
	if c.callee != nil && c.callee.kind == closure {
		c.state.forget(c.callee, why)
	}
	for i, arg := range c.args {
		switch class := c.class(i); {
		case class == code.Error, class == code.Context:
		case arg.kind == symbol && (hasEffect || class < code.Map):
		case arg.kind == symbol && summary.CallReaches(c.run.effects, c.node, ir.Writes):
			// A store does not become a part of the row that it writes, or each later call would seem to be about that row.
			c.state.forget(arg, newSymbol(why.id, why.tags&^anyItem|c.state.summarize(0, arg).tags&anyItem))
		case !hasEffect && c.state.isAtOtherItem() && c.state.summarize(0, arg).tags&anyItem == otherItem && arg.kind != closure:
			// A later item stays that item, although another argument remembers the first.
			c.state.forget(arg, why.ofItem(otherItem))
			c.state.forgetElements(arg, why.ofItem(otherItem))
		case arg.kind == closure: // it may be kept and called later
			c.state.forget(arg, newSymbol(why.id, why.tags|told*tags(ir.Btoi(!hasEffect && !c.node.ErrResult))))
		case hasEffect:
			c.state.forgetKeepingItems(arg, why)
		default:
			c.state.forget(arg, why)
			c.state.forgetElements(arg, why)
		}
	}
}

// argument returns the first argument of the given class, or nil.
func (c *call) argument(class code.Class) *value {
	for i, arg := range c.args {
		if c.class(i) == class {
			return arg
		}
	}
	return nil
}

// errorFrom returns the error of a call without an effect of its own. open stands for an unknown one.
func (c *call) errorFrom(open *value) *value {
	isLibrary := c.in.Name != "" && c.run.prog.Funcs[c.node.Static] == nil && c.in.N == 0
	onlyFails, given := len(c.in.Results) == 1, c.argument(code.Error)
	mayMakeError := isLibrary && onlyFails
	switch {
	case c.node.Response != ir.NoResponse: // the error of writing the response
		return zero
	case mayMakeError && given == zero: // errors.WithStack(nil)
		return zero
	case mayMakeError && given != nil && given.isSet() == yes && !strings.Contains(c.method(), "Ignore"):
		return unreadError(c.fresh(), given)
	case mayMakeError && given == nil && !c.hasReceiver() && heuristic.ErrorMaker.Matches(c.in.Name):
		return unreadError(c.fresh())
	case given != nil && given != zero, onlyFails && open.tags&told != 0:
		return open
	case catalog.CursorErrors.Has(c.in.Name): // its query has succeeded
		return zero
	case onlyFails && c.hasReceiver() && c.method() == "Err" && c.receiver().kind != pointer: // status.New(code).Err()
		return open
	}
	return zero
}
