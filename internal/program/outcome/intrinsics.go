package outcome

import (
	"go/token"
	"strings"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file models intrinsics: functions of the standard library and a few others through which an
// outcome can travel, and whose code is not evaluated. For example, a failure reaches this return only
// if Store and Load are understood:
//
//	if save(o) != nil { failed.Store(true) }
//	if failed.Load() { return errSave }
//
// Each model applies the call to the state and returns its result. It returns nil for a call that it does
// not cover, which is then handled like any other. See also contexts.go, groups.go and errors.go.

// intrinsic executes c and returns its result, or nil if no model covers c.
func (c *call) intrinsic() *value {
	name := strings.TrimLeft(c.in.Name, "(*")
	switch pkg, _, isQualified := strings.Cut(name, "."); {
	case name == "": // a function value
		return c.cancel()
	case !isQualified:
		return c.builtin()
	case pkg == "sync/atomic":
		return c.atomic()
	case strings.HasPrefix(name, "go.uber.org/atomic.") && c.hasReceiver():
		return c.atomic()
	case pkg == "context":
		return c.contextFunc()
	case c.node.Callback().Waits && !c.node.Callback().ByName:
		return c.waitForGroup()
	case catalog.MustFuncs.Has(name):
		return c.must()
	case name == "golang.org/x/sync/errgroup.WithContext":
		group := derive(c.fresh())
		return tuple(group, newValue(value{kind: context, root: groupContext(group), elems: c.args}))
	case c.failsLookup():
		return zero
	case pkg == "sync":
		return c.syncFunc()
	case pkg == "slices", pkg == "cmp":
		return c.listFunc()
	case pkg == "strings":
		return c.textFunc()
	case strings.HasPrefix(name, "time.Time)."):
		return c.timeMethod()
	}
	return c.errorFunc()
}

// must executes Must(values..., err, message), which returns the values or panics.
func (c *call) must() *value {
	values, tested := c.args[:len(c.args)-2], c.args[len(c.args)-2]
	fails := tested.isSet()
	if tested.kind == boxed && tested.name == "bool" { // Must(value, ok)
		fails = equal(tested.unboxed(), zero)
	}
	switch {
	case fails == yes:
		c.state.startPanic(c.at)
	case fails == maybe && tested.tags&told != 0: // the outcome may decide whether it panics
		c.state.doubt(c.in)
	}
	return c.state.resultOf(values)
}

// atomic executes an atomic operation, such as n.Add(1) or atomic.AddInt32(&n, 1), as a plain one.
func (c *call) atomic() *value {
	s, addr, method := c.state, c.receiver(), c.method()
	old, operand := s.load(addr), c.args[len(c.args)-1]
	switch {
	case strings.HasPrefix(method, "Load"):
		return old
	case strings.HasPrefix(method, "Store"), strings.HasPrefix(method, "Swap"):
		s.store(addr, operand)
	case strings.HasPrefix(method, "Add"):
		s.store(addr, s.run.arena.binary(token.ADD, old, operand))
		return s.load(addr)
	case strings.HasPrefix(method, "CompareAndSwap") && equal(old, c.args[1]) != maybe:
		if equal(old, c.args[1]) == no {
			return zero
		}
		s.store(addr, operand)
		return one
	default:
		return nil
	}
	return old
}

// syncFunc executes a method of a mutex, WaitGroup, Once or Map of package sync.
func (c *call) syncFunc() *value {
	s, recv := c.state, c.receiver()
	switch c.method() {
	case "Lock", "Unlock", "RLock", "RUnlock": // goroutines are evaluated one at a time
	case "Add", "Done":
		if c.isOnPath && !s.struck {
			s.learn(groupChange(recv), numberOf(c.goroutineDepth()))
		}
	case "Do": // a used Once holds 1; the first call is left to callLibrary, which runs the function
		if s.load(recv) != one {
			s.store(recv, one)
			return nil
		}
	case "Load":
		const commaOK = true
		return s.lookup(recv, c.args[1], commaOK)
	case "Store":
		s.store(recv, s.run.arena.with(s.load(recv), table, c.args[1:2], c.args[2]))
	case "Delete":
		s.delete(recv, c.args[1])
	default:
		return nil
	}
	return zero
}

// listFunc executes a function of package slices or cmp whose first argument is a list.
func (c *call) listFunc() *value {
	elems, all := c.state.elements(c.receiver())
	switch {
	case c.in.Name == "slices.Clip":
		return c.receiver()
	case c.in.Name == "slices.Chunk": // the code may fill an empty list through its chunks, which is not followed
		if list := c.receiver(); list.kind == slice && c.state.load(list) == zero {
			c.run.lost = true
		}
	case !all: // the remaining functions need to know every element
		return nil
	case c.in.Name == "slices.Contains":
		c.run.row.meet(c.args[1], elems...)
		found := no
		for _, elem := range elems {
			found = max(found, sameKey(elem, c.args[1]))
		}
		return found.or(nil)
	case c.in.Name == "cmp.Or":
		for _, elem := range elems {
			switch elem.isSet() {
			case yes:
				return elem
			case maybe:
				return nil
			}
		}
		return zero
	}
	return nil
}

// textFunc executes a function of package strings on a constant, or on a detail of an error such as its message:
//
//	strings.Contains(strings.ToLower(err.Error()), "duplicate")
func (c *call) textFunc() *value {
	switch c.in.Name {
	case "strings.ToLower", "strings.ToUpper", "strings.TrimSpace":
		if c.args[0].kind == detail {
			return c.args[0]
		}
	}
	test, ok := textTests[c.in.Name]
	if !ok || !c.args[1].isConstant() {
		return nil
	}
	switch tested, pattern := c.args[0], c.args[1]; {
	case c.run.row != nil && isAssumed(tested): // one state stands for all those that no test names, and they differ here
		c.run.row.meet(tested)
	case tested.isConstant():
		return boolOf(test.passes(tested.name, pattern.name))
	case tested.kind == detail:
		err := tested.describedError()
		return err.hasDetail(pattern, test).or(nil)
	}
	return nil
}
