package plan

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// beginTransaction does not say whether there is one: a caller that the trace does not show, such as
// a middleware, may have begun it.
const beginTransaction = "Begin one unless the code has one, and pass it to each query on the way:"

// otherChange is the note for a step that holds only if a call stores the change that a message describes.
const otherChange = "If the message describes another write, take that one. If it describes none, stop and accept the finding."

// join adds the step that puts one or more writes into one transaction. with names a new statement that
// belongs there too, or is "".
func (p *planner) join(with string, ops ...*facts.Operation) {
	writes := p.ops.Where(func(op *facts.Operation) bool { return slices.Contains(ops, op) }) // in order, each once
	calls := p.listCalls(writes)
	subject := when(with != "", with+" and ") + "any writes of " + either(strings.Contains(calls, "\n"),
		"these calls", "this call")
	p.stepAt(p.shownCall(writes[0]).Pos, "Run "+subject+" in one transaction. "+beginTransaction, calls)
	p.noteTransaction(writes[0])
	p.note(when(len(writes) > 1, "This needs the writes to be in one database."))
}

// joinChange is like join for the change that a message describes. The finding may have paired the wrong two.
func (p *planner) joinChange(with string, change *facts.Operation) {
	call := p.shownCall(change)
	p.stepAt(call.Pos, "If this call stores the change that the message describes, "+
		"run that write and "+with+" in one transaction. "+beginTransaction, p.cite(call))
	p.note(otherChange)
	p.noteTransaction(change)
}

// noteTransaction notes what belongs in the transaction of write, and what its store needs for one.
func (p *planner) noteTransaction(write *facts.Operation) {
	p.note("Include any other write that must commit with it, and any statement on its rows. "+
		"Move no cache update, goroutine or call to another service into it.",
		"If the code tolerates a failure of such another statement today, that must not roll back the rest.",
		otherCallers)
	if !p.isRelational(write) {
		p.note(cmp.Or(catalog.TraitsOf(write.Library).Transaction, "If this store has no transactions, "+
			"stop here: these steps do not apply."))
	}
}
