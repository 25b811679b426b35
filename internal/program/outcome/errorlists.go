package outcome

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir/code"
)

// This file looks an error up in a package-level list of sentinels that no code changes:
//
//	var fatal = []error{context.DeadlineExceeded, sql.ErrConnDone}

// readsErrorLists reports whether the question is which errors the code tells apart. No other is worth the search.
func (r *run) readsErrorLists() bool {
	switch r.Error {
	case Timeout, Shutdown, PlainOutage, UnnamedError, UnnamedServerError, UnlistedError:
		return true
	}
	return false
}

// errorListAt returns the list of sentinels in the variable whose address is the given operand, or nil.
func (a *activation) errorListAt(s *state, operand int) *value {
	global := &a.instrs[operand]
	if !a.run.readsErrorLists() || global.Op != code.Global {
		return nil
	}
	members := memo.Get(&a.run.errorLists, global.Name, a.run.findErrorList)
	if members == nil {
		return nil
	}
	array := s.alloc(hash(0).named(global.Name).at(0), tuple(members...))
	return s.sliceOf(array, zero, numberOf(len(members)), true)
}

// findErrorList returns the sentinels with which a variable is initialized, or nil if it may hold anything else.
func (e *Evaluator) findErrorList(global string) []*value {
	init := e.prog.Funcs[global[:max(strings.LastIndexByte(global, '.'), 0)]+".init"]
	if init == nil || init.Code.Packed == "" {
		return nil
	}
	members := literals(init.Code.Unpack()).sentinelsIn(global)
	if members == nil {
		return nil
	}
	for f := range e.prog.All() {
		if f != init && slices.Contains(f.Code.Names, global) && literals(f.Code.Unpack()).mayChange(global) {
			return nil
		}
	}
	return members
}

func (l literals) isGlobal(at int, name string) bool {
	return l[at].Op == code.Global && l[at].Name == name
}

// sentinelsIn returns the elements of the slice literal that is assigned to a variable, or nil unless all are sentinels.
func (l literals) sentinelsIn(global string) (members []*value) {
	i := slices.IndexFunc(l, func(in code.Instr) bool { return in.Op == code.Store && l.isGlobal(in.Args[0], global) })
	if i < 0 || l[l[i].Args[1]].Op != code.Slice {
		return nil
	}
	for _, at := range l.elementsOf(l[i].Args[1]) {
		if l[at].Op != code.Sentinel {
			return nil
		}
		member := value{kind: sentinel, name: l[at].Name}
		for _, message := range l[at].Args {
			member.elems = append(member.elems, constantOf(l[message]))
		}
		members = append(members, newValue(member))
	}
	return members
}

// mayChange reports whether the instructions assign a variable or one of its elements, or take its address.
func (l literals) mayChange(global string) bool {
	isVariable := func(at int) bool { return l.isGlobal(at, global) }
	return slices.ContainsFunc(l, func(in code.Instr) bool {
		switch {
		case in.Op == code.Load, in.Op == code.Block: // the operands of a block are other blocks
			return false
		case in.Op == code.Store && l[in.Args[0]].Op == code.IndexAddr:
			if list := l[l[in.Args[0]].Args[0]]; list.Op == code.Load && isVariable(list.Args[0]) {
				return true
			}
		}
		return slices.ContainsFunc(in.Args, isVariable)
	})
}

// searchErrorList returns the result of c if that is slices.ContainsFunc on such a list, and its predicate t
// is decided for the members. Otherwise it returns nil.
func (c *call) searchErrorList(t task) *value {
	if !c.run.readsErrorLists() || c.in.Name != "slices.ContainsFunc" || t.mayReachSubject() || c.run.effects.Reach(t.Symbol) != 0 {
		return nil
	}
	members, all := c.state.elements(c.receiver())
	if !all || slices.ContainsFunc(members, func(v *value) bool { return v.kind != sentinel }) {
		return nil
	}
	found := no
	for _, member := range members {
		const isCallback = true
		out, _ := c.enter(&target{t.function, t.placement, []entry{{c, c.bind(t.function, t.value, []*value{member})}}}, isCallback)
		if len(out) != 1 || out[0].unwinding {
			return nil
		}
		c.state.heap = out[0].heap
		if found = max(found, out[0].result.isSet()); found == yes {
			break
		}
	}
	return found.or(nil)
}
