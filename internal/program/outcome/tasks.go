package outcome

import (
	"cmp"

	"github.com/deliverylint/deliverylint/internal/ir/code"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file evaluates tasks. A task is a function that the program passes to a library, which runs it:
//
//	err := retry.Do(func() error { return save(order) })
//	group.Go(func() error { return save(order) })
//
// The code of the library is not evaluated. Its [ir.Callback] says when the task runs and where the
// result goes. A call is handled in four steps:
//
//  1. findTask picks the task among the arguments.
//  2. mustRun decides whether to evaluate the task or to skip the call.
//  3. runTask evaluates the task once. That suffices for a retry, since each attempt fails alike. A
//     concurrent task runs to its end where it is started, like any goroutine. For a task that
//     runs for each item of a collection, see itemtasks.go.
//  4. returnFromTask turns the results of the task into those of the library call.
//
// As in the package comment, the subject is the call whose outcome is assumed, and the path is the
// chain of calls that leads to the subject. A level is an index in the path.

// A task is a function that a library call is about to run.
type task struct {
	*function
	placement
	// value is the function value with its captured variables. It is nil if the value was not
	// tracked, and only the path shows that the call leads to the function.
	value *value
}

// mayReachSubject reports whether t is on the path, or may call a function that is.
func (t task) mayReachSubject() bool { return t.isOnPath || t.leadsOn }

// callLibrary returns the states after c, a call of code that is not evaluated but may run a task.
// If c is on the path, nextLevel is the level of the function that c leads to. Otherwise it is not positive.
func (c *call) callLibrary(nextLevel int) []*state {
	t, ok := c.findTask(nextLevel)
	if ok && c.startsTimer(t) {
		c.raceWithTimer(t)
	}
	if ok {
		if found := c.searchErrorList(t); found != nil {
			c.state.result = found
			return c.run.arena.only(c.state)
		}
	}
	if !ok || !c.mustRun(t) {
		return c.skip()
	}
	const skipped = false
	if goesOn := c.notify(c.at, c.state, c.args, skipped); !goesOn {
		return nil
	}
	var out []*state
	if c.node.Callback().Runs == catalog.ForEach {
		out, ok = c.runForItems(t)
	} else {
		out, ok = c.runTask(t, nil)
	}
	if !ok {
		return c.skip()
	}
	for _, s := range out {
		if !s.unwinding {
			c.by(s).returnFromTask(t)
			c.by(s).failPipeline()
		} else if c.node.Callback().Recovers {
			// The task has panicked. What the library does with the panic is not modeled.
			c.run.lost = true
		}
	}
	return out
}

// findTask returns the task of c, if it has one. See callLibrary for nextLevel.
func (c *call) findTask(nextLevel int) (t task, ok bool) {
	isOnPath := nextLevel > 0
	t.value = c.taskArgument(nextLevel)
	if isOnPath && t.value == nil { // the function may be inside an argument, such as a struct of options
		t.value = c.passedOnPath()
	}
	switch {
	case t.value != nil:
		t.function = c.run.function(c.run.prog.Funcs[t.value.name])
	case isOnPath:
		t.function = c.run.function(c.run.Path[nextLevel].Func)
	default:
		return task{}, false
	}
	soughtLevel := nextLevel
	if nextLevel == 0 && c.leadsOn { // c is in a helper between two functions of the path
		soughtLevel = c.level + 1
	}
	t.placement = c.place(t.function, soughtLevel)
	return t, true
}

// taskArgument returns the function among the arguments of c that continues the path, or else the
// first one whose code is available, or nil.
func (c *call) taskArgument(nextLevel int) (found *value) {
	for _, arg := range c.possibleTasks() {
		if arg.kind != closure {
			continue
		}
		fn := c.run.prog.Funcs[arg.name]
		if c.run.function(fn) == nil {
			continue
		}
		if found == nil || c.levelOf(fn, nextLevel) >= 0 {
			found = arg
		}
	}
	return found
}

// possibleTasks returns the argument of c that the catalog names as the task, or its elements if it
// is a list. If the catalog names none, it returns all arguments. If it names several, only the first counts.
func (c *call) possibleTasks() []*value {
	callback := c.node.Callback()
	if callback.Library == "" || len(callback.Tasks) == 0 {
		return c.args
	}
	i := callback.Tasks[0]
	if c.args[i].kind == slice {
		elems, _ := c.state.elements(c.args[i])
		return elems
	}
	return c.args[i : i+1]
}

// mustRun reports whether t is to be evaluated: c is assumed to run it, and it may affect the answer.
func (c *call) mustRun(t task) bool {
	isBeforeSubject := !c.state.struck
	switch callback := c.node.Callback(); {
	case t.mayReachSubject():
		return true
	case callback.Skips == catalog.SkipsSometimes: // the library may not run t
		return false
	case callback.Runs == catalog.Concurrently: // t may set up a variable or channel that later carries the outcome
		return true
	case isBeforeSubject:
		return c.callsNewOnce()
	case callback.Runs == catalog.ForEach: // skip the many tasks that only compare or convert items
		return t.LoopBody || c.run.effects.Reach(t.Symbol) != 0 || c.searchesList()
	case callback.InPlace() && !callback.ByName: // the catalog says that t runs during the call
		return true
	}
	return c.returnsOutcome()
}

// callsNewOnce reports whether c calls Do on a sync.Once that the evaluated code has allocated.
// Any other Once, such as that of a singleton, has probably run its function long ago.
func (c *call) callsNewOnce() bool {
	root, _ := c.receiver().object()
	return c.in.Name == "(*sync.Once).Do" && c.run.arena.allocated.has(root)
}

// returnsOutcome reports whether c is known to call its task, and to return any error of the task.
func (c *call) returnsOutcome() bool {
	switch {
	case c.node.Callback().Result == catalog.ToCaller: // retry.Do(task)
		return true
	case c.run.does(c.node, catalog.RunInTx): // db.Transaction(task)
		return true
	case c.in.Name == "" && len(c.in.Results) == 0: // seq(task), where seq is an iterator
		return true
	case c.node.MediatorRequest() != "": // the task is the handler of the request
		return true
	}
	return len(c.run.calls.Servers(c.node)) > 0 // a remote call that the program itself serves
}

// runTask evaluates t once, and returns the states after it. If item is not nil, each argument is a
// symbol derived from item. ok is false if the evaluation exceeds its budget.
func (c *call) runTask(t task, item *value) (out []*state, ok bool) {
	inputs := c.bind(t.function, t.value, nil)
	if item != nil {
		for i := range t.Params {
			inputs[i] = c.state.digest(hash(i), item).ofItem(item.tags)
		}
	}
	callee := &target{fn: t.function, placement: t.placement, entries: []entry{{call: c, inputs: inputs}}}
	const isCallback = true
	return c.enter(callee, isCallback)
}

// returnFromTask replaces the result of t, which has just returned, by the result of c.
func (c *call) returnFromTask(t task) {
	s, callback := c.state, c.node.Callback()
	returned := s.result
	err := s.errorIn(returned, t.Func)
	if c.run.does(c.node, catalog.RunInTx) && s.aborted {
		s.aborted = false
		if err == zero { // the library tries to commit the aborted transaction, which fails
			err = faultOf(outage)
		}
	}

	// Start with unknown results that depend on those of t, and fill in what is known.
	s.result = s.digest(c.fresh(), returned)
	mayBeGroup := callback.Runs == catalog.Concurrently && callback.ByName
	switch {
	case callback.Result == catalog.ToGroup: // group.Go(task)
		c.keepForWait(c.receiver(), returned, err)
	case callback.Result == catalog.ToTask: // future := pool.Submit(task)
		c.keepForWait(derive(c.fresh()), returned, err)
	case mayBeGroup && err != zero: // an unknown library may keep the error in the receiver or in a result
		s.forget(c.receiver(), newSymbol(c.fresh(), told))
		s.result.tags |= told
	case c.returnsOutcome():
		s.result = c.withTaskResults(t, returned, err)
	case err == zero: // t has succeeded, so the library is assumed to succeed too
		s.result = c.withError(s.result, zero)
	default: // t may have failed, and any result of c may report that
		s.result.tags |= told
	}
}

// withTaskResults returns the results of c, which passes on what t has returned. err is the error to pass on.
func (c *call) withTaskResults(t task, returned, err *value) *value {
	s := c.state
	switch {
	case c.node.Callback().Runs != catalog.ForEach && len(t.Results) == len(c.in.Results): // c returns all of them
		return c.withError(returned, err)
	case t.ErrResult < 0 && t.BoolResult >= 0: // t has no error, and answers with a bool
		return c.withResult(s.result, code.Bool, s.resultAt(returned, t.Func, t.BoolResult))
	}
	return c.withError(s.result, err)
}

// keepForWait stores the results of a task in holder, a group or a future, where waitForGroup finds them.
// c itself reports only that the task was started: an error is nil, a bool is true, and any other result is holder.
func (c *call) keepForWait(holder, returned, err *value) {
	s := c.state
	if err != zero {
		s.failGroup(holder, err)
	}
	if s.struck {
		earlier := cmp.Or(s.stored(groupResults(holder).id), zero)
		s.store(groupResults(holder), s.digest(0, earlier, returned))
	}
	s.result = c.results(func(_ int, class code.Class) *value {
		switch class {
		case code.Error:
			return zero
		case code.Bool:
			return one
		}
		return holder
	})
}
